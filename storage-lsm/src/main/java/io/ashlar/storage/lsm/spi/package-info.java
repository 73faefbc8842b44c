/**
 * The extension points of the store.
 *
 * <p>{@link io.ashlar.storage.lsm.spi.KeyComparator} orders keys, {@link
 * io.ashlar.storage.lsm.spi.MergeOperator} folds partial updates, {@link
 * io.ashlar.storage.lsm.spi.PrefixExtractor} finds the prefixes of keys for the Bloom filters, and
 * {@link io.ashlar.storage.lsm.spi.CompressionCodec} compresses blocks. All four are plain Java
 * interfaces, called without crossing into native code.
 */
@NullMarked
package io.ashlar.storage.lsm.spi;

import org.jspecify.annotations.NullMarked;
