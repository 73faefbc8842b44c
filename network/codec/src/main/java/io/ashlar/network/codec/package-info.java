/**
 * Values as bytes. {@link io.ashlar.network.codec.CompactCodec} is the default, {@link
 * io.ashlar.network.codec.JsonCodec} is for people and for other languages.
 */
@NullMarked
package io.ashlar.network.codec;

import org.jspecify.annotations.NullMarked;
