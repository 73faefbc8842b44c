package io.ashlar.messaging;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.DateTimeFeature;

/**
 * Creates the mapper of {@link Serializer#json()}. Each version of Jackson has a class of its own,
 * which is loaded only if that version is present.
 */
final class DefaultMapper {
  private DefaultMapper() {}

  static Object create() {
    if (isPresent("tools.jackson.databind.ObjectMapper")) {
      return Jackson3.create();
    }
    if (isPresent("com.fasterxml.jackson.databind.ObjectMapper")) {
      return Jackson2.create();
    }
    throw new IllegalStateException(
        "JSON needs the dependency jackson-databind, of tools.jackson.core or of com.fasterxml.jackson.core");
  }

  private static boolean isPresent(String className) {
    try {
      Class.forName(className, false, DefaultMapper.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }

  private static final class Jackson2 {
    static Object create() {
      return JsonMapper.builder()
          .findAndAddModules()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
          .build();
    }
  }

  private static final class Jackson3 {
    static Object create() {
      return tools.jackson.databind.json.JsonMapper.builder()
          .findAndAddModules()
          .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
          .enable(tools.jackson.databind.SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .enable(tools.jackson.databind.DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(tools.jackson.databind.cfg.EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .disable(tools.jackson.databind.DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
          .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .build();
    }
  }
}
