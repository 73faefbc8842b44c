/** Benchmarks of the B+tree store and the LSM store. */
@NullMarked
package io.ashlar.benchmarks.storage;

import org.jspecify.annotations.NullMarked;
