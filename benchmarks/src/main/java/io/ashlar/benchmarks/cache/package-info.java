/** Benchmarks of the cache and its eviction policies. */
@NullMarked
package io.ashlar.benchmarks.cache;

import org.jspecify.annotations.NullMarked;
