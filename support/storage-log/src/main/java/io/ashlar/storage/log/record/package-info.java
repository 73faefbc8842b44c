/**
 * Records in files: the layout that the log shares with other files of the engines, such as the
 * manifest of the LSM store. {@link io.ashlar.storage.log.record.RecordWriter} appends records to a
 * file, {@link io.ashlar.storage.log.record.RecordReader} reads them back.
 *
 * <p>This package is exported only to other Ashlar modules.
 */
@NullMarked
package io.ashlar.storage.log.record;

import org.jspecify.annotations.NullMarked;
