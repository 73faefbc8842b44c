/**
 * Connections over the simulated network of {@code ashlar-testkit}, which is an optional
 * dependency: the same protocols in virtual time, with a seed.
 */
@NullMarked
package io.ashlar.network.simulation;

import org.jspecify.annotations.NullMarked;
