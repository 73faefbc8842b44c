/**
 * Scalability from load tests: where throughput peaks, and which costs hold it back.
 *
 * <p>Each measurement is a {@link io.ashlar.capacity.scalability.LoadPoint}, and {@link
 * io.ashlar.capacity.scalability.ScalabilityAnalysis} fits them.
 */
@NullMarked
package io.ashlar.capacity.scalability;

import org.jspecify.annotations.NullMarked;
