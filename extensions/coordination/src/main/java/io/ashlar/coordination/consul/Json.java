package io.ashlar.coordination.consul;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JacksonCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A parsed JSON value. Absent parts read as empty, since versions of Consul omit different ones.
 */
record Json(@Nullable Object value) {
  /** Created at its first use. Threads that race create equivalent formats. */
  private static volatile @Nullable Format<Object> untyped;

  private static Format<Object> untyped() {
    Format<Object> format = untyped;
    if (format == null) {
      format = JacksonCodec.untyped();
      untyped = format;
    }
    return format;
  }

  static void requireJackson() {
    untyped();
  }

  static Json parse(byte[] json) {
    try {
      return new Json(untyped().decode(json));
    } catch (CodecException e) {
      throw new BackendUnavailableException(
          "the response is not JSON; is this the address of Consul?", e);
    }
  }

  static byte[] format(Object value) {
    return untyped().encode(value);
  }

  Json get(String field) {
    return new Json(value instanceof Map<?, ?> fields ? fields.get(field) : null);
  }

  List<Json> items() {
    return value instanceof List<?> items ? items.stream().map(Json::new).toList() : List.of();
  }

  Map<String, String> strings() {
    Map<String, String> strings = new HashMap<>();
    if (value instanceof Map<?, ?> fields) {
      fields.forEach((name, text) -> strings.put(name.toString(), String.valueOf(text)));
    }
    return strings;
  }

  String text() {
    return value == null ? "" : value.toString();
  }

  long number() {
    return value instanceof Number number ? number.longValue() : 0;
  }
}
