/** Benchmarks of the replicated key-value store. */
@NullMarked
package io.ashlar.benchmarks.kv;

import org.jspecify.annotations.NullMarked;
