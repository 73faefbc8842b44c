/**
 * Sorted tables: files of entries that are written once, in order, and then only read.
 *
 * <p>{@link io.ashlar.storage.lsm.table.TableWriter} writes a table, and {@link
 * io.ashlar.storage.lsm.table.TableReader} reads it. A lookup uses, in this order, a {@code
 * BloomFilter} to check whether the key may exist, the two levels of a {@code TableIndex} to find
 * the block that may contain it, the {@link io.ashlar.storage.lsm.cache.BlockCache} to obtain that
 * block, and the {@code Block} to find the entry. The documentation of these classes explains how
 * each works, and {@code docs/formats/lsm-table.md} describes the file format.
 *
 * <p>The format follows Bigtable's SSTable (Chang et al., "Bigtable: A Distributed Storage System
 * for Structured Data", OSDI 2006, section 4) as implemented by LevelDB (Dean and Ghemawat, 2011):
 * blocks with restarts, an index, a filter, a footer of fixed length.
 */
@NullMarked
package io.ashlar.storage.lsm.table;

import org.jspecify.annotations.NullMarked;
