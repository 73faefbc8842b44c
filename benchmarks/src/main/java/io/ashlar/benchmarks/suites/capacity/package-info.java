/**
 * The suite {@code capacity}: absolute goals for the precision of the module and for the time that
 * a user waits.
 */
@NullMarked
package io.ashlar.benchmarks.suites.capacity;

import org.jspecify.annotations.NullMarked;
