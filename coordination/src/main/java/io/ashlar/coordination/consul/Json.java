package io.ashlar.coordination.consul;

import io.ashlar.coordination.BackendUnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A parsed JSON value. Absent parts read as empty, since versions of Consul omit different ones.
 */
record Json(@Nullable Object value) {
  private interface Mapper {
    @Nullable Object read(byte[] json) throws IOException;

    byte[] write(Object value) throws IOException;
  }

  private static final @Nullable Mapper MAPPER = findMapper();

  private static @Nullable Mapper findMapper() {
    for (Supplier<Mapper> version :
        List.<Supplier<Mapper>>of(() -> new Jackson2(), () -> new Jackson3())) {
      try {
        return version.get();
      } catch (LinkageError absent) {
        // Tries the next version.
      }
    }
    return null;
  }

  private static Mapper mapper() {
    if (MAPPER == null) {
      throw new IllegalStateException("Consul needs Jackson: add jackson-databind 2 or 3");
    }
    return MAPPER;
  }

  static void requireJackson() {
    Mapper unused = mapper();
  }

  static Json parse(byte[] json) {
    try {
      return new Json(mapper().read(json));
    } catch (IOException | RuntimeException e) {
      throw new BackendUnavailableException(
          "the response is not JSON; is this the address of Consul?", e);
    }
  }

  static byte[] format(Object value) {
    try {
      return mapper().write(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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

  private static final class Jackson2 implements Mapper {
    private final com.fasterxml.jackson.databind.ObjectMapper mapper =
        new com.fasterxml.jackson.databind.ObjectMapper();

    @Override
    public @Nullable Object read(byte[] json) throws IOException {
      return mapper.readValue(json, Object.class);
    }

    @Override
    public byte[] write(Object value) throws IOException {
      return mapper.writeValueAsBytes(value);
    }
  }

  private static final class Jackson3 implements Mapper {
    private final tools.jackson.databind.ObjectMapper mapper =
        new tools.jackson.databind.ObjectMapper();

    @Override
    public @Nullable Object read(byte[] json) {
      return mapper.readValue(json, Object.class);
    }

    @Override
    public byte[] write(Object value) {
      return mapper.writeValueAsBytes(value);
    }
  }
}
