/**
 * Codecs that serialize Java values. {@link io.ashlar.network.codec.CompactCodec} is the default,
 * {@link io.ashlar.network.codec.JsonCodec} sends the same values as readable text, and {@link
 * io.ashlar.network.codec.JacksonCodec} binds documents of other systems.
 */
@NullMarked
package io.ashlar.network.codec;

import org.jspecify.annotations.NullMarked;
