package io.ashlar.network.codec;

import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Warns once for each type that has Jackson's {@code @JsonIgnore} on an encoded field or its
 * getter. Applications hide passwords with it, but these codecs do not honor it.
 */
final class JsonIgnoreWarning {
  /** Compared by name, because Jackson is optional. Jackson 2 and 3 share this annotation. */
  private static final String ANNOTATION = "com.fasterxml.jackson.annotation.JsonIgnore";

  private static final ClassValue<AtomicBoolean> CHECKED =
      new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
          return new AtomicBoolean();
        }
      };

  private JsonIgnoreWarning() {}

  static void check(Class<?> type, List<String> fields) {
    if (CHECKED.get(type).getAndSet(true)) {
      return;
    }
    Set<String> annotated = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      Stream.of(owner.getDeclaredFields())
          .filter(JsonIgnoreWarning::isAnnotated)
          .forEach(field -> annotated.add(field.getName()));
      Stream.of(owner.getDeclaredMethods())
          .filter(JsonIgnoreWarning::isAnnotated)
          .forEach(method ->
              annotated.add(method.getName().replaceFirst("^(get|is|set)(?=\\p{Lu})", "")));
    }
    List<String> ignored = fields.stream().filter(annotated::contains).toList();
    if (!ignored.isEmpty()) {
      LoggerFactory.getLogger(JsonIgnoreWarning.class)
          .warn(
              "CompactCodec and JsonCodec encode {} of {} despite @JsonIgnore. To leave a field out, make it transient, use a type without it, or use JacksonCodec",
              ignored,
              type.getName());
    }
  }

  private static boolean isAnnotated(AnnotatedElement member) {
    return Stream.of(member.getAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().equals(ANNOTATION));
  }
}
