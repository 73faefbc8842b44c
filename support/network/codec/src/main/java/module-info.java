/**
 * Encodes Java values in a compact binary format or as JSON.
 *
 * <p>Begin with {@link io.ashlar.network.codec.CompactCodec}. Jackson is optional: only {@link
 * io.ashlar.network.codec.JsonCodec} and {@link io.ashlar.network.codec.JacksonCodec} need it.
 */
module io.ashlar.network.codec {
  requires org.slf4j;
  requires static com.fasterxml.jackson.databind;
  requires static org.jspecify;
  requires static tools.jackson.databind;

  exports io.ashlar.network.bytes;
  exports io.ashlar.network.codec;
}
