/**
 * Calculates a system's availability from the availability of its components, and tracks error
 * budgets.
 */
@NullMarked
package io.ashlar.capacity.reliability;

import org.jspecify.annotations.NullMarked;
