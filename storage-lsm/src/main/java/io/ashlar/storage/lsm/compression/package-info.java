/**
 * The codecs that compress the blocks of a table: LZ4 in plain Java, Zstandard through an optional
 * library, and one that stores blocks unchanged. {@link io.ashlar.storage.lsm.compression.Codecs}
 * provides them.
 */
@NullMarked
package io.ashlar.storage.lsm.compression;

import org.jspecify.annotations.NullMarked;
