package io.ashlar.rpc.call;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the annotations with which an application hides fields from Jackson. They are found by
 * name, because Jackson is optional. Jackson 2 and 3 share them.
 */
final class JacksonAnnotations {
  private static final String PACKAGE = "com.fasterxml.jackson.annotation.";

  /** Whether values leave the server or enter it. */
  enum Direction {
    OUTPUT("WRITE_ONLY", "allowGetters", 0),
    INPUT("READ_ONLY", "allowSetters", 1);

    private final String hidingAccess;
    private final String exemption;
    private final int accessorParameters;

    Direction(String hidingAccess, String exemption, int accessorParameters) {
      this.hidingAccess = hidingAccess;
      this.exemption = exemption;
      this.accessorParameters = accessorParameters;
    }
  }

  private JacksonAnnotations() {}

  /** Returns the field, its getters and setters, and the constructor parameters of its name. */
  static List<AnnotatedElement> declarationsOf(Class<?> type, Field field) {
    String accessor = "(?i)(get|is|set)?" + Pattern.quote(field.getName());
    Stream<AnnotatedElement> methods =
        supertypesOf(type)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .filter(method -> method.getParameterCount() <= 1 && method.getName().matches(accessor))
            .map(AnnotatedElement.class::cast);
    Stream<AnnotatedElement> parameters =
        Stream.of(type.getDeclaredConstructors())
            .flatMap(constructor -> Stream.of(constructor.getParameters()))
            .filter(parameter -> parameter.getName().equals(field.getName()))
            .map(AnnotatedElement.class::cast);
    return Stream.concat(Stream.of(field), Stream.concat(methods, parameters)).toList();
  }

  /**
   * Returns whether Jackson would leave a field out.
   *
   * @param holder the declarations of the field that holds the value, which can hide its fields too
   */
  static boolean isHidden(
      Class<?> type, Field field, List<AnnotatedElement> holder, Direction direction) {
    List<AnnotatedElement> declarations = declarationsOf(type, field);
    Set<String> names = new HashSet<>(Set.of(relaxed(field.getName())));
    find(declarations, "JsonProperty")
        .forEach(property -> names.add(relaxed((String) attribute(property, "value"))));
    List<AnnotatedElement> owners = Stream.concat(holder.stream(), supertypesOf(type)).toList();
    return (isOn(declarations, "JsonIgnore") && !hasExplicitAccessor(declarations, direction))
        || isOn(supertypesOf(field.getType()).toList(), "JsonIgnoreType")
        || find(declarations, "JsonProperty")
            .anyMatch(mark -> attribute(mark, "access").toString().equals(direction.hidingAccess))
        || find(owners, "JsonIgnoreProperties")
            .anyMatch(
                mark -> lists(mark, names) && attribute(mark, direction.exemption).equals(false))
        || find(owners, "JsonIncludeProperties").anyMatch(mark -> !lists(mark, names));
  }

  /** An annotated setter beside an ignored getter makes a property write-only, and vice versa. */
  private static boolean hasExplicitAccessor(
      List<AnnotatedElement> declarations, Direction direction) {
    List<AnnotatedElement> accessors =
        declarations.stream()
            .filter(each ->
                each instanceof Method method
                    && method.getParameterCount() == direction.accessorParameters)
            .toList();
    return find(accessors, "JsonProperty").findAny().isPresent() && !isOn(accessors, "JsonIgnore");
  }

  private static boolean isOn(List<? extends AnnotatedElement> elements, String name) {
    return find(elements, name).anyMatch(mark -> attribute(mark, "value").equals(true));
  }

  private static boolean lists(Annotation mark, Set<String> names) {
    return Stream.of((String[]) attribute(mark, "value"))
        .map(JacksonAnnotations::relaxed)
        .anyMatch(names::contains);
  }

  /** A naming strategy may turn {@code passwordHash} into {@code password_hash}. */
  private static String relaxed(String name) {
    return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
  }

  private static Stream<Class<?>> supertypesOf(@Nullable Class<?> type) {
    if (type == null) {
      return Stream.empty();
    }
    Stream<Class<?>> interfaces =
        Stream.of(type.getInterfaces()).flatMap(JacksonAnnotations::supertypesOf);
    return Stream.concat(
        Stream.of(type), Stream.concat(supertypesOf(type.getSuperclass()), interfaces));
  }

  /** Returns the annotations of a name, also from the application's bundles of annotations. */
  private static Stream<Annotation> find(List<? extends AnnotatedElement> elements, String name) {
    return elements.stream()
        .flatMap(element -> Stream.of(element.getDeclaredAnnotations()))
        .flatMap(mark ->
            isBundle(mark) ? Stream.of(mark.annotationType().getAnnotations()) : Stream.of(mark))
        .filter(mark -> isNamed(mark, name));
  }

  private static boolean isBundle(Annotation mark) {
    return Stream.of(mark.annotationType().getAnnotations())
        .anyMatch(meta -> isNamed(meta, "JacksonAnnotationsInside"));
  }

  private static boolean isNamed(Annotation mark, String name) {
    return mark.annotationType().getName().equals(PACKAGE + name);
  }

  private static Object attribute(Annotation mark, String name) {
    try {
      return mark.annotationType().getMethod(name).invoke(mark);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot read " + mark, e);
    }
  }
}
