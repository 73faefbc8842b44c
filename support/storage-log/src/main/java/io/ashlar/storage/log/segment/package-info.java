/**
 * The implementation of the write-ahead log, which the embedded stores use directly.
 *
 * <p>A log is a chain of files, its segments. {@link io.ashlar.storage.log.segment.SegmentedLog}
 * appends records to the newest one and makes them durable. {@code LogRecovery} reads them back and
 * distinguishes a torn tail from corruption. {@link io.ashlar.storage.log.record.RecordWriter} and
 * {@link io.ashlar.storage.log.record.RecordReader} store records in any other file, such as the
 * manifest.
 *
 * <pre>
 * SegmentedLog  --> Segment --> FragmentWriter --> LogLayout &lt;-- FragmentReader &lt;-- RecordReader &lt;-- LogRecovery
 *       |              |
 *   GroupCommit   mapped memory or writes
 * </pre>
 *
 * <p>Records are split into fragments that do not cross the boundary of a 32 KiB block, as in
 * LevelDB (Dean and Ghemawat, 2011), so that reading can resume at each block. In addition, each
 * fragment names its file and the offset up to which that file was durable when the fragment was
 * written. The name allows files to be reused without being cleared. The offset distinguishes
 * corruption that a crash can cause from corruption that it cannot (Alagappan et al.,
 * "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018). The byte table is in {@code
 * docs/formats/log.md}.
 */
@NullMarked
package io.ashlar.storage.log.segment;

import org.jspecify.annotations.NullMarked;
