/** A benchmark of the capacity calculators. */
@NullMarked
package io.ashlar.benchmarks.capacity;

import org.jspecify.annotations.NullMarked;
