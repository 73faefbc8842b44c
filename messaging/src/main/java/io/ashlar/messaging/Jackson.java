package io.ashlar.messaging;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;

/** Serializers on Jackson 2 and 3. Each version has a class that is loaded only if it is used. */
final class Jackson {
  private Jackson() {}

  /** Returns the first serializer whose library is present, or one that names the way out. */
  static Serializer firstOf(List<Supplier<Serializer>> candidates) {
    for (Supplier<Serializer> candidate : candidates) {
      try {
        return candidate.get();
      } catch (LinkageError absent) {
        // Try the next version.
      }
    }
    return Serializer.of(
        value -> {
          throw missing();
        },
        (bytes, type) -> {
          throw missing();
        });
  }

  private static IllegalStateException missing() {
    return new IllegalStateException(
        "Jackson is missing: add jackson-databind 2 or 3, or set the option serializer");
  }

  static Serializer two() {
    return Two.create();
  }

  static Serializer three() {
    return Three.create();
  }

  private static final class Two {
    static Serializer create() {
      ObjectMapper mapper =
          new ObjectMapper()
              .findAndRegisterModules()
              .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
              .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
              .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
              .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
              .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
              .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
              .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
              .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);
      return Serializer.of(mapper::writeValueAsBytes, mapper::readValue);
    }
  }

  private static final class Three {
    static Serializer create() {
      JsonMapper mapper =
          JsonMapper.builder()
              .findAndAddModules()
              .enable(tools.jackson.databind.DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
              .enable(tools.jackson.databind.cfg.EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
              .enable(tools.jackson.databind.SerializationFeature.FAIL_ON_EMPTY_BEANS)
              .disable(tools.jackson.databind.DeserializationFeature.ACCEPT_FLOAT_AS_INT)
              .disable(tools.jackson.databind.cfg.DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
              .build();
      return Serializer.of(mapper::writeValueAsBytes, mapper::readValue);
    }
  }
}
