package io.ashlar.network.codec;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.network.bytes.CodecException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Rejects a class with a field that Jackson would silently omit. Both versions share this rule. */
final class DroppedFields {
  /** The field {@code isPaid} belongs to the property {@code paid}. */
  private static final List<String> PREFIXES = List.of("", "is", "m", "_");

  /** These annotations neither make a field a property nor exclude it. */
  private static final Set<Class<?>> NEUTRAL_ANNOTATIONS =
      Set.of(
          JsonAlias.class,
          JsonIgnoreProperties.class,
          JsonInclude.class,
          JsonPropertyDescription.class);

  /**
   * A property as Jackson has found it.
   *
   * @param name its name in Java
   * @param isParameter whether a constructor sets it
   */
  record Property(String name, boolean isWritten, boolean isRead, boolean isParameter) {}

  private DroppedFields() {}

  /**
   * Checks a class once, when Jackson creates its serializer.
   *
   * @throws IllegalArgumentException if a field is not written. Jackson reports it only when a
   *     value is written, so a class that has only setters can still be read
   */
  static void checkWritable(Class<?> type, List<Property> properties) {
    List<String> written =
        fieldNamesOf(properties.stream().filter(Property::isWritten).map(Property::name));
    List<String> dropped =
        fieldsOf(type).stream().filter(name -> !written.contains(lowerCase(name))).toList();
    if (!dropped.isEmpty()) {
      throw new IllegalArgumentException(describe(type, dropped));
    }
  }

  /**
   * Checks a class once, when Jackson creates its deserializer. The fields are counted, because
   * setters and the parameters of a constructor can have other names. Without such parameters, a
   * field that is written must also be read under the same name.
   *
   * @param ignored the number of properties that Jackson ignores
   */
  static void checkReadable(Class<?> type, List<Property> properties, int ignored) {
    List<String> fields = fieldsOf(type);
    if (properties.stream().filter(Property::isRead).count() + ignored < fields.size()) {
      throw new CodecException(describe(type, fields));
    }
    List<Property> written = properties.stream().filter(Property::isWritten).toList();
    List<String> lost = new ArrayList<>(fieldNamesOf(written.stream().map(Property::name)));
    lost.removeAll(fieldNamesOf(written.stream().filter(Property::isRead).map(Property::name)));
    List<String> dropped = fields.stream().filter(name -> lost.contains(lowerCase(name))).toList();
    if (!dropped.isEmpty() && properties.stream().noneMatch(Property::isParameter)) {
      throw new CodecException(describe(type, dropped));
    }
  }

  /** Checks that a declared collection or map adds no field to the JDK class that it extends. */
  static void checkContainer(Class<?> type) {
    Class<?> base = type;
    while (base != null && !ShapeCompiler.isOfTheJdk(base)) {
      base = base.getSuperclass();
    }
    // A class that implements the container itself needs its fields for the elements.
    boolean inheritsElements =
        base != null
            && !Modifier.isAbstract(base.getModifiers())
            && (Collection.class.isAssignableFrom(base) || Map.class.isAssignableFrom(base));
    if (inheritsElements && !fieldsOf(type).isEmpty()) {
      throw new IllegalArgumentException(
          "JSON would drop the fields "
              + fieldsOf(type)
              + " of "
              + type.getName()
              + ", because it has only the elements: use a record that contains the collection, or mark the fields as transient");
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
    Stream<String> ignoredByAccessor =
        hierarchy.stream()
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .filter(method -> method.isAnnotationPresent(JsonIgnore.class))
            .map(method -> method.getName().replaceFirst("^(get|set|is)", ""));
    Stream<String> ignoredByName =
        hierarchy.stream()
            .flatMap(each -> Stream.ofNullable(each.getAnnotation(JsonIgnoreProperties.class)))
            .flatMap(names -> Stream.of(names.value()));
    List<String> ignored = fieldNamesOf(Stream.concat(ignoredByAccessor, ignoredByName));
    return hierarchy.stream()
        .flatMap(each -> Stream.of(each.getDeclaredFields()))
        .filter(DroppedFields::isPlainState)
        .map(Field::getName)
        .filter(name -> !ignored.contains(lowerCase(name)))
        .toList();
  }

  private static boolean selectsItsProperties(Class<?> type) {
    return type.isAnnotationPresent(JsonAutoDetect.class)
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
            .map(Annotation::annotationType)
            .noneMatch(mark ->
                mark.isAnnotationPresent(JacksonAnnotation.class)
                    && !NEUTRAL_ANNOTATIONS.contains(mark));
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
