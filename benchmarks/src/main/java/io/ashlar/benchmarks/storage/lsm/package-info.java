/** Benchmarks of what only the LSM store and its peers do, such as merges. */
@NullMarked
package io.ashlar.benchmarks.storage.lsm;

import org.jspecify.annotations.NullMarked;
