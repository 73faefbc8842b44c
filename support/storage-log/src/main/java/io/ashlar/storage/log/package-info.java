/**
 * A write-ahead log: records that survive a kill of the process and a power loss.
 *
 * <p>Start with {@link io.ashlar.storage.log.WriteAheadLog}. This package also has the types that
 * the stores share, such as {@link io.ashlar.storage.log.StorageCodec}.
 */
@NullMarked
package io.ashlar.storage.log;

import org.jspecify.annotations.NullMarked;
