/** Benchmarks of the B+tree map and of other ways to find an entry in memory. */
@NullMarked
package io.ashlar.benchmarks.map;

import org.jspecify.annotations.NullMarked;
