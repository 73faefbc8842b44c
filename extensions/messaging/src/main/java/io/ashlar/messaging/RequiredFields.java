package io.ashlar.messaging;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds fields that a mapper has left null, zero or false although the document does not say so.
 *
 * <p>Mappers fill in absent fields silently, and the mapper belongs to the application, so we
 * cannot reconfigure it. Instead, we compare the deserialized object with the same document read as
 * plain maps and lists. If a mix-in or a custom format has renamed a field, we learn its name by
 * writing the object again. A null that cannot be traced to the document counts as missing.
 *
 * @param convert writes a value and reads it as another class; returns null if that fails
 */
record RequiredFields(BiFunction<Object, Class<?>, @Nullable Object> convert) {
  /** Matched by simple name, because these annotations come from many optional libraries. */
  private static final Set<String> OPTIONAL =
      Set.of("Nullable", "Default", "JsonIgnore", "JsonBackReference");

  private static final Pattern SEPARATORS = Pattern.compile("[-_.]");

  private static final ClassValue<List<Property>> PROPERTIES =
      new ClassValue<>() {
        @Override
        protected List<Property> computeValue(Class<?> type) {
          return Stream.<Class<?>>iterate(
                  type, owner -> !owner.getName().startsWith("java."), Class::getSuperclass)
              .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
              .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
              .map(Property::of)
              .toList();
        }
      };

  /** A field, and the normalized names that it can have in a document. */
  private record Property(
      Field field, Set<String> names, boolean isOptional, @Nullable String unwrappedPrefix) {
    static Property of(Field field) {
      Set<String> names = new HashSet<>(Set.of(normalize(field.getName())));
      List<Annotation> annotations = new ArrayList<>(List.of(field.getAnnotations()));
      annotations.addAll(List.of(field.getAnnotatedType().getAnnotations()));
      for (Method method : field.getDeclaringClass().getDeclaredMethods()) {
        if (method.getName().replaceFirst("^(get|set|is)", "").equalsIgnoreCase(field.getName())) {
          annotations.addAll(List.of(method.getAnnotations()));
        }
      }
      boolean isOptional = false;
      String prefix = null;
      for (Annotation annotation : annotations) {
        String kind = annotation.annotationType().getSimpleName();
        isOptional |= OPTIONAL.contains(kind);
        if (kind.equals("JsonProperty") || kind.equals("JsonAlias")) {
          valuesOf(annotation, "value").forEach(name -> names.add(normalize(name)));
        } else if (kind.equals("JsonUnwrapped")) {
          prefix = String.join("", valuesOf(annotation, "prefix"));
        }
      }
      return new Property(field, names, isOptional, prefix);
    }

    /** Returns the name under which an object of the document has this field, or null. */
    @Nullable Object nameIn(Map<?, ?> members) {
      return members.containsKey(field.getName())
          ? field.getName()
          : members.keySet().stream()
              .filter(name -> names.contains(normalize(name.toString())))
              .findAny()
              .orElse(null);
    }
  }

  /**
   * Throws {@link IllegalArgumentException} if a value has a field that its tree did not supply.
   */
  void check(@Nullable Object value, @Nullable Object tree) throws IllegalAccessException {
    if (value instanceof Optional<?> optional) {
      check(optional.orElse(null), tree);
    } else if (value instanceof Object[] array) {
      check(Arrays.asList(array), tree);
    } else if (value instanceof List<?> list && tree instanceof List<?> nodes) {
      Iterator<?> elements = list.iterator();
      for (int i = 0; i < nodes.size() && elements.hasNext(); i++) {
        check(elements.next(), nodes.get(i));
      }
    } else if (value instanceof Collection<?> set && tree instanceof List<?> nodes) {
      checkUnordered(set, nodes);
    } else if (value instanceof Map<?, ?> map && tree instanceof Map<?, ?> members) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        String name = String.valueOf(entry.getKey());
        if (!members.containsKey(name)) {
          checkUnordered(new HashSet<>(map.values()), new ArrayList<>(members.values()));
          return;
        }
        check(entry.getValue(), members.get(name));
      }
    } else if (value != null && tree instanceof Map<?, ?> members) {
      for (Property property : PROPERTIES.get(value.getClass())) {
        checkProperty(value, property, unwrap(value, members));
      }
    } else if (value != null
        && tree instanceof List<?> nodes
        && toTree(value) instanceof List<?> written
        && written.size() > nodes.size()) {
      throw new IllegalArgumentException(
          "the array for " + value.getClass().getName() + " lacks required fields");
    }
  }

  /** A set has lost the order of the document, so each of its nodes is read again on its own. */
  private void checkUnordered(Collection<?> set, List<?> nodes) throws IllegalAccessException {
    for (Class<?> type :
        set.stream().filter(Objects::nonNull).map(Object::getClass).distinct().toList()) {
      for (Object node : nodes) {
        Object element = node instanceof Map<?, ?> ? convert.apply(node, type) : null;
        if (element != null && (!(element instanceof Record) || set.contains(element))) {
          check(element, node);
        }
      }
    }
  }

  /** Removes the wrapper object with which a mapper can name a subtype. */
  private static Map<?, ?> unwrap(Object owner, Map<?, ?> members) {
    return members.size() == 1
            && members.values().iterator().next() instanceof Map<?, ?> inner
            && PROPERTIES.get(owner.getClass()).stream()
                .allMatch(each -> each.nameIn(members) == null)
        ? inner
        : members;
  }

  private void checkProperty(Object owner, Property property, Map<?, ?> members)
      throws IllegalAccessException {
    Object declaredName = property.nameIn(members);
    Field field = property.field();
    // In a package that is not open to us, only the presence of the field can be checked.
    Object value = field.trySetAccessible() ? field.get(owner) : members.get(declaredName);
    boolean isBlank = value == null || (field.getType().isPrimitive() && isZero(value));
    if (isBlank && property.isOptional()) {
      return;
    }
    List<?> names =
        declaredName != null ? List.of(declaredName) : writtenNames(owner, property, value);
    if (!isBlank) {
      for (Object name : names) {
        check(value, members.get(name));
      }
      if (names.isEmpty()
          && (property.unwrappedPrefix() != null || !property.isOptional())
          && toTree(value) instanceof Map<?, ?>) {
        check(value, withoutPrefix(members, Objects.toString(property.unwrappedPrefix(), "")));
      }
      return;
    }
    // A primitive without a name is internal state, such as a cached hash code.
    boolean isSupplied =
        value == null
            ? !names.isEmpty()
                && names.stream()
                    .allMatch(name -> members.containsKey(name) && members.get(name) == null)
            : names.stream().allMatch(name -> isZero(members.get(name)));
    if (!isSupplied) {
      throw new IllegalArgumentException(
          "the required field %s.%s is missing among %s. Annotate it with @Nullable if it is optional"
              .formatted(owner.getClass().getSimpleName(), field.getName(), members.keySet()));
    }
  }

  /** Returns the names under which the mapper may have written a field that has a given value. */
  private List<?> writtenNames(Object owner, Property property, @Nullable Object value) {
    if (!(toTree(owner) instanceof Map<?, ?> tree)) {
      return List.of(property.field().getName());
    }
    Map<?, ?> written = new HashMap<>(unwrap(owner, tree));
    Object name = property.nameIn(written);
    if (name != null) {
      return List.of(name);
    }
    PROPERTIES.get(owner.getClass()).forEach(other -> written.remove(other.nameIn(written)));
    Object node = toTree(value);
    written
        .values()
        .removeIf(other -> !Objects.equals(other, node) && !(isZero(other) && isZero(node)));
    return List.copyOf(written.keySet());
  }

  private @Nullable Object toTree(@Nullable Object value) {
    return value == null ? null : convert.apply(value, Object.class);
  }

  private static Map<?, ?> withoutPrefix(Map<?, ?> members, String prefix) {
    Map<String, @Nullable Object> inner = new HashMap<>();
    members.forEach((name, node) -> {
      if (name.toString().startsWith(prefix)) {
        inner.put(name.toString().substring(prefix.length()), node);
      }
    });
    return inner;
  }

  private static boolean isZero(@Nullable Object value) {
    return value instanceof Number number
        ? number.doubleValue() == 0
        : String.valueOf(value).matches("false|\\x00|0(\\.0*)?");
  }

  /** Makes {@code orderId} and {@code order_id} equal, whichever naming strategy the mapper has. */
  private static String normalize(String name) {
    return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
  }

  private static List<String> valuesOf(Annotation annotation, String element) {
    try {
      Object value = annotation.annotationType().getMethod(element).invoke(annotation);
      return value instanceof String[] names ? List.of(names) : List.of(value.toString());
    } catch (ReflectiveOperationException ofAnotherLibrary) {
      return List.of();
    }
  }
}
