package io.ashlar.messaging;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.ValueSerializerModifier;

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

  private static final class Two extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> writers) {
      HiddenFields.reject(
          bean.getBeanClass(),
          bean.findProperties().stream()
              .filter(BeanPropertyDefinition::couldSerialize)
              .map(BeanPropertyDefinition::getInternalName));
      return writers;
    }

    static Serializer create() {
      ObjectMapper mapper =
          new ObjectMapper()
              .findAndRegisterModules()
              .registerModule(new SimpleModule("ashlar").setSerializerModifier(new Two()))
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

  private static final class Three extends ValueSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<tools.jackson.databind.ser.BeanPropertyWriter> changeProperties(
        tools.jackson.databind.SerializationConfig config,
        tools.jackson.databind.BeanDescription.Supplier bean,
        List<tools.jackson.databind.ser.BeanPropertyWriter> writers) {
      HiddenFields.reject(
          bean.getBeanClass(),
          bean.get().findProperties().stream()
              .filter(property -> property.couldSerialize())
              .map(property -> property.getInternalName()));
      return writers;
    }

    static Serializer create() {
      JsonMapper mapper =
          JsonMapper.builder()
              .findAndAddModules()
              .addModule(
                  new tools.jackson.databind.module.SimpleModule("ashlar")
                      .setSerializerModifier(new Three()))
              .enable(tools.jackson.databind.MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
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
