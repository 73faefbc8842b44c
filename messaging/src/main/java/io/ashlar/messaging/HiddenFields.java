package io.ashlar.messaging;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Rejects a class with a field that Jackson would silently omit. Both versions share this rule. */
final class HiddenFields {
  /** The field {@code isPaid} belongs to the property {@code paid}. */
  private static final List<String> PREFIXES = List.of("", "is", "m", "_");

  private HiddenFields() {}

  /**
   * Checks a class once, when Jackson creates its serializer.
   *
   * @param properties the names in Java of the properties that Jackson writes
   */
  static void reject(Class<?> type, Stream<String> properties) {
    List<String> written =
        properties
            .flatMap(name -> PREFIXES.stream().map(prefix -> lowerCase(prefix + name)))
            .toList();
    List<Class<?>> hierarchy =
        Stream.<Class<?>>iterate(
                type,
                each -> each != null && !each.getName().startsWith("java."),
                Class::getSuperclass)
            .toList();
    if (type.isRecord() || hierarchy.stream().anyMatch(HiddenFields::selectsItsProperties)) {
      return;
    }
    List<String> hidden =
        hierarchy.stream()
            .flatMap(each -> Stream.of(each.getDeclaredFields()))
            .filter(HiddenFields::isPlainState)
            .map(Field::getName)
            .filter(name -> !written.contains(lowerCase(name)))
            .toList();
    if (!hidden.isEmpty()) {
      throw new IllegalArgumentException(
          "the fields "
              + hidden
              + " of "
              + type.getName()
              + " would be lost: add getters or @JsonProperty, or mark them transient or"
              + " @JsonIgnore");
    }
  }

  private static boolean selectsItsProperties(Class<?> type) {
    JsonIgnoreProperties ignored = type.getAnnotation(JsonIgnoreProperties.class);
    return (ignored != null && ignored.value().length > 0)
        || type.isAnnotationPresent(JsonAutoDetect.class)
        || type.isAnnotationPresent(JsonIncludeProperties.class)
        || Stream.of(type.getDeclaredMethods())
            .anyMatch(method ->
                method.isAnnotationPresent(JsonIgnore.class)
                    || method.isAnnotationPresent(JsonAnyGetter.class));
  }

  /** Compilers and bytecode enhancers mark their own fields with a dollar sign. */
  private static boolean isPlainState(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
        && !field.getName().contains("$")
        && Stream.of(field.getAnnotations())
            .noneMatch(mark -> mark.annotationType().isAnnotationPresent(JacksonAnnotation.class));
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
