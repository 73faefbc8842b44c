/**
 * The implementation of the default policy, internal to this module: entries that count their own
 * uses, queues with a hand, a sketch that estimates popularity, and miniature caches that try out
 * other window sizes. {@link io.ashlar.cache.tinylfu.TinyLfuClocks} explains the algorithm.
 */
@NullMarked
package io.ashlar.cache.tinylfu;

import org.jspecify.annotations.NullMarked;
