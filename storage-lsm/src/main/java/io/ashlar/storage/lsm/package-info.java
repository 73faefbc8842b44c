/**
 * An embedded, ordered key-value store, built as a log-structured merge-tree.
 *
 * <p>Start with {@link io.ashlar.storage.lsm.LsmStore}. The read operations are defined by {@link
 * io.ashlar.storage.lsm.LsmView}, which the store and its {@link io.ashlar.storage.lsm.Snapshot}s
 * implement. {@link io.ashlar.storage.lsm.WriteBatch} combines several changes into one atomic
 * write, and {@link io.ashlar.storage.lsm.LsmOptions} configures a store.
 *
 * <p>The package also contains the classes that connect the engine's parts: {@code Engine} shows
 * how. The parts are in subpackages, none of which depends on this one: {@code state}, {@code
 * background}, {@code compaction}, {@code version}, {@code memtable}, {@code table}, {@code cache},
 * {@code compression}, and {@code entry}, which defines the terms that all of them share.
 */
@NullMarked
package io.ashlar.storage.lsm;

import org.jspecify.annotations.NullMarked;
