package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What {@link JsonCodec} needs of either version of Jackson. */
interface JacksonCodec extends Codec {
  /**
   * Reads the members of an object, and skips unknown ones.
   *
   * @param formats by name; created by this codec
   * @return the values of the members that are present
   */
  Map<String, @Nullable Object> readMembers(ByteInput in, Map<String, Format<Object>> formats);
}
