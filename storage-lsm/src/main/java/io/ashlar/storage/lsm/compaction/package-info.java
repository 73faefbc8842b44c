/**
 * Compaction: deciding which files to merge, and which of their entries are still needed. It keeps
 * the store small and fast to read.
 *
 * <p>A write never searches for the old value, so overwritten, deleted and expired values remain
 * until their files are merged. A {@link io.ashlar.storage.lsm.compaction.CompactionStrategy}
 * examines the metadata of a version and returns a {@link
 * io.ashlar.storage.lsm.compaction.CompactionPlan}. It determines the trade-off between write, read
 * and space amplification. A {@link io.ashlar.storage.lsm.compaction.CompactionJob} executes the
 * plan. At its core, {@link io.ashlar.storage.lsm.compaction.CompactionMerge} decides which entries
 * may be dropped.
 *
 * <p>Sources: P. O'Neil, E. Cheng, D. Gawlick and E. O'Neil, <i>The Log-Structured Merge-Tree</i>,
 * Acta Informatica 33, 1996; N. Dayan, M. Athanassoulis and S. Idreos, <i>Monkey</i>, SIGMOD 2017;
 * N. Dayan and S. Idreos, <i>Dostoevsky: Better Space-Time Trade-Offs for LSM-Tree Based Key-Value
 * Stores via Adaptive Removal of Superfluous Merging</i>, SIGMOD 2018; S. Dong et al.,
 * <i>Optimizing Space Amplification in RocksDB</i>, CIDR 2017.
 */
@NullMarked
package io.ashlar.storage.lsm.compaction;

import org.jspecify.annotations.NullMarked;
