package io.ashlar.rpc.http;

import io.ashlar.network.codec.NamedType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Example values for the listing of a service, as maps, lists and scalars that any JSON library can
 * write. They follow the fields of a type, and do not know Jackson's annotations.
 */
public final class Examples {
  /** Keeps the example of a large model readable. */
  private static final int MAX_DEPTH = 6;

  private static final Map<String, Object> BY_NAME =
      Map.ofEntries(
          Map.entry("boolean", false),
          Map.entry("Boolean", false),
          Map.entry("char", "a"),
          Map.entry("Character", "a"),
          Map.entry("String", "text"),
          Map.entry("byte[]", "AAEC"),
          Map.entry("OptionalInt", 0),
          Map.entry("OptionalLong", 0),
          Map.entry("OptionalDouble", 0),
          Map.entry("UUID", "00000000-0000-0000-0000-000000000000"),
          Map.entry("URI", "https://example.org"),
          Map.entry("Locale", "en"),
          Map.entry("Currency", "EUR"),
          Map.entry("Duration", "PT1S"),
          Map.entry("Period", "P1D"),
          Map.entry("LocalDate", "2000-01-31"),
          Map.entry("LocalTime", "12:00:00"),
          Map.entry("LocalDateTime", "2000-01-31T12:00:00"),
          Map.entry("OffsetTime", "12:00:00Z"),
          Map.entry("Year", "2000"),
          Map.entry("YearMonth", "2000-01"),
          Map.entry("MonthDay", "--01-31"),
          Map.entry("ZoneId", "UTC"),
          Map.entry("ZoneOffset", "Z"));

  /** The classes whose example is being built. */
  private final Set<Class<?>> open = new HashSet<>();

  private Examples() {}

  /** Returns an example of the request of a method. */
  public static Map<String, @Nullable Object> ofParameters(List<NamedType> parameters) {
    Map<String, @Nullable Object> example = new LinkedHashMap<>();
    parameters.forEach(each -> example.put(String.valueOf(each.name()), of(each.type())));
    return example;
  }

  /** Returns an example of a type, or null if it has none. */
  public static @Nullable Object of(Type type) {
    return new Examples().example(type, Map.of());
  }

  /** The variables map the type parameters of the enclosing class to their examples. */
  private @Nullable Object example(Type type, Map<Type, @Nullable Object> variables) {
    if (type instanceof WildcardType wildcard) {
      return example(wildcard.getUpperBounds()[0], variables);
    }
    if (type instanceof ParameterizedType generic) {
      List<@Nullable Object> arguments = new ArrayList<>();
      for (Type argument : generic.getActualTypeArguments()) {
        arguments.add(example(argument, variables));
      }
      return ofClass((Class<?>) generic.getRawType(), arguments);
    }
    return type instanceof Class<?> raw ? ofClass(raw, List.of()) : variables.get(type);
  }

  private @Nullable Object ofClass(Class<?> type, List<@Nullable Object> arguments) {
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants())
          .map(each -> ((Enum<?>) each).name())
          .findFirst()
          .orElse(null);
    }
    if (type.isArray() && type != byte[].class) {
      return listOf(ofClass(type.getComponentType(), List.of()));
    }
    if (type.isPrimitive() || type == byte[].class || type.getName().startsWith("java.")) {
      return ofTheJdk(type, arguments);
    }
    if (open.size() >= MAX_DEPTH || !open.add(type)) {
      return null;
    }
    if (type.isSealed() && Modifier.isAbstract(type.getModifiers())) {
      Class<?> variant = type.getPermittedSubclasses()[0];
      Map<Object, @Nullable Object> tagged =
          new LinkedHashMap<>(Map.of("@type", variant.getSimpleName()));
      if (ofClass(variant, List.of()) instanceof Map<?, ?> members) {
        tagged.putAll(members);
      }
      open.remove(type);
      return tagged;
    }
    Map<Type, @Nullable Object> variables = new HashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      variables.put(type.getTypeParameters()[i], arguments.get(i));
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (Class<?> owner = type;
        owner != null && !owner.getName().startsWith("java.");
        owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
          fields.put(field.getName(), example(field.getGenericType(), variables));
        }
      }
    }
    open.remove(type);
    return fields;
  }

  private static @Nullable Object ofTheJdk(Class<?> type, List<@Nullable Object> arguments) {
    Object known = BY_NAME.get(type.getSimpleName());
    Object last = arguments.isEmpty() ? null : arguments.get(arguments.size() - 1);
    if (known != null) {
      return known;
    } else if (type.isPrimitive() || Number.class.isAssignableFrom(type)) {
      return 0;
    } else if (type == Date.class || TemporalAccessor.class.isAssignableFrom(type)) {
      return "2000-01-31T12:00:00Z";
    } else if (Map.class.isAssignableFrom(type)) {
      return last == null ? Map.of() : Map.of(String.valueOf(arguments.get(0)), last);
    }
    return Iterable.class.isAssignableFrom(type) ? listOf(last) : last;
  }

  private static List<Object> listOf(@Nullable Object element) {
    return element == null ? List.of() : List.of(element);
  }
}
