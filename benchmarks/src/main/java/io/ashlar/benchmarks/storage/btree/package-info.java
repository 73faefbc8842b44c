/** Benchmarks of what only the B+tree store and its peers do, such as transactions. */
@NullMarked
package io.ashlar.benchmarks.storage.btree;

import org.jspecify.annotations.NullMarked;
