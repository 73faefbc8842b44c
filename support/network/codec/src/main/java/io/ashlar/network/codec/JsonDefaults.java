package io.ashlar.network.codec;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.ashlar.network.bytes.CodecException;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Year;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.DoublePredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of the default mappers, where Jackson alone would change a value silently. */
final class JsonDefaults {
  private static final Map<Type, Object> EMPTY =
      Map.of(
          Optional.class, Optional.empty(),
          OptionalInt.class, OptionalInt.empty(),
          OptionalLong.class, OptionalLong.empty(),
          OptionalDouble.class, OptionalDouble.empty());

  private static final Map<Class<?>, Class<?>> BOXED_ARRAYS =
      Map.of(
          boolean[].class,
          Boolean[].class,
          byte[].class,
          Byte[].class,
          float[].class,
          Float[].class,
          double[].class,
          Double[].class);
  private static final Pattern NUMBER = Pattern.compile("[-+]?\\d+(\\.\\d*)?([eE][-+]?\\d+)?");

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "@type")
  private interface Tagged {}

  private JsonDefaults() {}

  /** Returns the variants of a sealed type of the application, and none for other types. */
  static List<Class<?>> variantsOf(@Nullable AnnotatedElement element) {
    return element instanceof Class<?> type
            && type.isSealed()
            && Modifier.isAbstract(type.getModifiers())
            && !type.isEnum()
            && !ShapeCompiler.isOfTheJdk(type)
        ? List.of(type.getPermittedSubclasses())
        : List.of();
  }

  /** Returns how a sealed type names its variants, or null for other types. */
  static JsonTypeInfo.@Nullable Value tagOf(@Nullable AnnotatedElement element) {
    if (element == null || variantsOf(element).isEmpty()) {
      return null;
    }
    List<String> names = leavesOf(element).distinct().map(JsonDefaults::nameOf).toList();
    if (Set.copyOf(names).size() < names.size()
        && !element.isAnnotationPresent(JsonSubTypes.class)) {
      throw new IllegalArgumentException(
          "the variants " + names + " of " + element + " need distinct names; add @JsonTypeName");
    }
    return JsonTypeInfo.Value.from(Tagged.class.getAnnotation(JsonTypeInfo.class));
  }

  private static Stream<Class<?>> leavesOf(AnnotatedElement sealed) {
    return variantsOf(sealed).stream()
        .flatMap(variant -> variantsOf(variant).isEmpty() ? Stream.of(variant) : leavesOf(variant));
  }

  private static String nameOf(Class<?> variant) {
    JsonTypeName name = variant.getAnnotation(JsonTypeName.class);
    return name == null || name.value().isEmpty() ? variant.getSimpleName() : name.value();
  }

  /**
   * Returns the numbers and strings that a type accepts without a change, or null if Jackson checks
   * that.
   */
  static @Nullable Predicate<String> scalarsOf(Class<?> declared) {
    Class<?> type = MethodType.methodType(declared).wrap().returnType();
    if (type == Byte.class) {
      return numbers(number -> number >= Byte.MIN_VALUE && number <= Byte.MAX_VALUE);
    }
    if (type == Float.class) {
      return numbers(number -> Float.isFinite((float) number));
    }
    if (type == Double.class) {
      return numbers(Double::isFinite);
    }
    if (type == Boolean.class) {
      return numbers(number -> false);
    }
    if (type == Year.class || type == UUID.class || Number.class.isAssignableFrom(type)) {
      return text -> !text.isBlank();
    }
    if (type.isEnum()
        || Stream.of(TemporalAccessor.class, TemporalAmount.class, Date.class)
            .noneMatch(time -> time.isAssignableFrom(type))) {
      return null;
    }
    // Jackson takes a number for a Unix time, and drops the time or zone that a type cannot hold.
    return text ->
        !text.isBlank()
            && !NUMBER.matcher(text.strip()).matches()
            && !((type == LocalDate.class || type == LocalTime.class) && text.contains("T"))
            && !(type == LocalDateTime.class && text.contains("Z"));
  }

  private static Predicate<String> numbers(DoublePredicate accepted) {
    return text ->
        NUMBER.matcher(text.strip()).matches()
            ? accepted.test(Double.parseDouble(text))
            : !text.isBlank();
  }

  /** Returns the boxed form of an array whose elements Jackson does not check, or else null. */
  static @Nullable Class<?> boxedFormOf(Class<?> array) {
    return BOXED_ARRAYS.get(array);
  }

  /**
   * Copies boxed elements into an array of a primitive type.
   *
   * @throws CodecException if an element is null
   */
  static Object unbox(@Nullable Object[] elements, Class<?> primitive) {
    Object array = Array.newInstance(primitive, elements.length);
    for (int i = 0; i < elements.length; i++) {
      if (elements[i] == null) {
        throw new CodecException("null is no " + primitive);
      }
      Array.set(array, i, elements[i]);
    }
    return array;
  }

  /** Returns the default of a parameter or a field, or null if it has none. */
  static @Nullable Supplier<@Nullable Object> of(
      Type type, @Nullable AnnotatedElement declaration) {
    if (declaration != null && declaration.isAnnotationPresent(Default.class)) {
      Shape shape = (Shape) CompactCodec.ofDefaults().format(type);
      return Part.of("", shape, List.of(declaration)).missing();
    }
    Object empty =
        EMPTY.get(type instanceof ParameterizedType generic ? generic.getRawType() : type);
    if (empty != null) {
      return () -> empty;
    }
    return declaration != null && Part.isNullable(declaration) ? () -> null : null;
  }

  /**
   * Returns the value of an absent record component: its default, or else null.
   *
   * @throws CodecException if it is primitive and has no default
   */
  static @Nullable Object ofComponent(Class<?> record, int index) {
    Field field = fieldOf(record, record.getRecordComponents()[index].getName());
    Supplier<@Nullable Object> value = of(field.getGenericType(), field);
    if (value == null && field.getType().isPrimitive()) {
      throw new CodecException(record.getSimpleName() + "." + field.getName() + " is missing");
    }
    return value == null ? null : value.get();
  }

  /** Returns whether a constructor of a record takes exactly its components. */
  static boolean isCanonical(Constructor<?> constructor) {
    RecordComponent[] components = constructor.getDeclaringClass().getRecordComponents();
    return Arrays.equals(
        constructor.getParameterTypes(),
        Stream.of(components).map(RecordComponent::getType).toArray());
  }

  private static Field fieldOf(Class<?> record, String name) {
    try {
      return record.getDeclaredField(name);
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("each component of a record has a field", e);
    }
  }
}
