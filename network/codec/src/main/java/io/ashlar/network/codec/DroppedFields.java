package io.ashlar.network.codec;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import io.ashlar.network.bytes.CodecException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Rejects a class with a field that Jackson would silently omit. Both versions share this rule. */
final class DroppedFields {
  /** The field {@code isPaid} belongs to the property {@code paid}. */
  private static final List<String> PREFIXES = List.of("", "is", "m", "_");

  private DroppedFields() {}

  /**
   * Checks a class once, when Jackson creates its serializer.
   *
   * @param properties the names in Java of the properties that Jackson writes
   * @throws IllegalArgumentException if a field is not among them. Jackson reports it only when a
   *     value is written, so a class that has only setters can still be read
   */
  static void checkWritable(Class<?> type, Stream<String> properties) {
    List<String> written = fieldNamesOf(properties);
    List<String> dropped =
        fieldsOf(type).stream().filter(name -> !written.contains(lowerCase(name))).toList();
    if (!dropped.isEmpty()) {
      throw new IllegalArgumentException(describe(type, dropped));
    }
  }

  /**
   * Checks a class once, when Jackson creates its deserializer. The fields are only counted,
   * because the parameters of a constructor can have other names.
   *
   * @param properties the number of properties that Jackson can set or ignores
   */
  static void checkReadable(Class<?> type, int properties) {
    List<String> fields = fieldsOf(type);
    if (properties < fields.size()) {
      throw new CodecException(describe(type, fields));
    }
  }

  /** Checks that a value loses no field when it is read as an instance of a superclass. */
  static void checkSubclass(Class<?> declared, Class<?> actual) {
    List<String> dropped =
        Stream.<Class<?>>iterate(actual, each -> each != declared, Class::getSuperclass)
            .flatMap(each -> Stream.of(each.getDeclaredFields()))
            .filter(field -> isState(field) && !field.isAnnotationPresent(JsonIgnore.class))
            .map(Field::getName)
            .toList();
    if (!dropped.isEmpty()) {
      throw new CodecException(
          "JSON would drop the fields "
              + dropped
              + " of "
              + actual.getName()
              + ", because the declared class is "
              + declared.getName()
              + ": declare a sealed abstract type, or add @JsonTypeInfo");
    }
  }

  /** Returns the names, in lower case, that the fields of some properties can have. */
  private static List<String> fieldNamesOf(Stream<String> properties) {
    return properties
        .flatMap(name -> PREFIXES.stream().map(prefix -> lowerCase(prefix + name)))
        .toList();
  }

  private static String describe(Class<?> type, List<String> fields) {
    return "JSON would drop some of the fields "
        + fields
        + " of "
        + type.getName()
        + ": give each a getter and a setter, or mark it as transient or with @JsonIgnore";
  }

  /** Returns the names of the fields for which no annotation decides whether they are included. */
  private static List<String> fieldsOf(Class<?> type) {
    List<Class<?>> hierarchy =
        Stream.<Class<?>>iterate(
                type, each -> each != null && !ShapeCompiler.isOfTheJdk(each), Class::getSuperclass)
            .toList();
    if (type.isRecord() || hierarchy.stream().anyMatch(DroppedFields::selectsItsProperties)) {
      return List.of();
    }
    List<String> ignored =
        fieldNamesOf(
            hierarchy.stream()
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(JsonIgnore.class))
                .map(method -> method.getName().replaceFirst("^(get|set|is)", "")));
    return hierarchy.stream()
        .flatMap(each -> Stream.of(each.getDeclaredFields()))
        .filter(DroppedFields::isPlainState)
        .map(Field::getName)
        .filter(name -> !ignored.contains(lowerCase(name)))
        .toList();
  }

  private static boolean selectsItsProperties(Class<?> type) {
    JsonIgnoreProperties ignored = type.getAnnotation(JsonIgnoreProperties.class);
    return (ignored != null && ignored.value().length > 0)
        || type.isAnnotationPresent(JsonAutoDetect.class)
        || type.isAnnotationPresent(JsonIncludeProperties.class)
        || Stream.of(type.getDeclaredMethods())
            .anyMatch(method -> method.isAnnotationPresent(JsonAnyGetter.class));
  }

  /** Compilers and bytecode enhancers mark their own fields with a dollar sign. */
  private static boolean isState(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
        && !field.getName().contains("$");
  }

  private static boolean isPlainState(Field field) {
    return isState(field)
        && Stream.of(field.getAnnotations())
            .noneMatch(mark -> mark.annotationType().isAnnotationPresent(JacksonAnnotation.class));
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
