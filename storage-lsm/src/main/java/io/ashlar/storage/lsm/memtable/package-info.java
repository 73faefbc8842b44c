/**
 * Memtables: the sorted runs in memory that hold writes until they are flushed. They are the
 * component C0 of an LSM-tree.
 *
 * <p>{@link io.ashlar.storage.lsm.memtable.MemTable} accepts writes from any number of threads
 * while others read it. {@link io.ashlar.storage.lsm.memtable.SortedBatch} is a batch too large for
 * that, sorted once and never changed. Both implement {@link
 * io.ashlar.storage.lsm.memtable.MemoryRun}, the interface for readers and flushes.
 *
 * <p>From the outside in: {@code MemTable} counts its readers ({@link
 * io.ashlar.storage.lsm.memtable.ReaderCount}) and stores range tombstones separately from the
 * entries. {@code MemTableFilter} avoids most searches for keys that are elsewhere. {@code
 * SkipList} implements the algorithm. {@code Towers} and {@code EntryBytes} are its memory,
 * allocated by {@code ChunkSpace} from chunks that the {@link
 * io.ashlar.storage.lsm.memtable.ChunkPool} recycles from one memtable to the next. No entry is an
 * object, so the garbage collector has nothing to trace, however many entries there are.
 *
 * <ul>
 *   <li>W. Pugh: Skip Lists: A Probabilistic Alternative to Balanced Trees, CACM 33(6), 1990
 *   <li>P. O'Neil, E. Cheng, D. Gawlick, E. O'Neil: The Log-Structured Merge-Tree, Acta Informatica
 *       33, 1996
 *   <li>P. Bohannon, P. McIlroy, R. Rastogi: Main-Memory Index Structures with Fixed-Size Partial
 *       Keys, SIGMOD 2001
 *   <li>F. Putze, P. Sanders, J. Singler: Cache-, Hash- and Space-Efficient Bloom Filters, WEA 2007
 *   <li>M. Herlihy, N. Shavit: The Art of Multiprocessor Programming, 2008, chapter 14
 * </ul>
 */
@NullMarked
package io.ashlar.storage.lsm.memtable;

import org.jspecify.annotations.NullMarked;
