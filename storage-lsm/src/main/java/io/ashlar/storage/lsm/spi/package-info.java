/**
 * The extension points of the store.
 *
 * <p>{@link io.ashlar.storage.lsm.spi.KeyComparator} orders keys, {@link
 * io.ashlar.storage.lsm.spi.MergeOperator} folds partial updates, and {@link
 * io.ashlar.storage.lsm.spi.CompressionCodec} compresses blocks. All three are plain Java
 * interfaces, called without crossing into native code.
 */
@NullMarked
package io.ashlar.storage.lsm.spi;

import org.jspecify.annotations.NullMarked;
