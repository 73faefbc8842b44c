/** The parts of the storage codecs that both stores share, and that are not public API. */
@NullMarked
package io.ashlar.storage.log.codec;

import org.jspecify.annotations.NullMarked;
