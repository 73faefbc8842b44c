package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.ConvertedShape.Converter;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Builds the shapes of some Java types and of all types in them. Used once, by one thread. */
final class ShapeCompiler {
  private static final Set<Class<?>> CONTAINERS =
      Set.of(Collection.class, List.class, Set.class, Map.class, Optional.class);

  /** A class with its arguments, all type variables replaced. */
  private record Generic(Class<?> raw, List<Generic> arguments) {}

  private final Map<Class<?>, Converter> converters;
  private final Map<Generic, Shape> shapes = new HashMap<>();

  /** The types whose parts are being compiled, which therefore contain the current type. */
  private final Deque<Generic> enclosing = new ArrayDeque<>();

  ShapeCompiler(Map<Class<?>, Converter> converters) {
    this.converters = converters;
  }

  static boolean isOfTheJdk(Class<?> type) {
    return type.getClassLoader() == null
        || ClassLoader.getPlatformClassLoader().equals(type.getClassLoader());
  }

  static IllegalArgumentException unsupported(Class<?> type) {
    return new IllegalArgumentException(
        type.getName()
            + " cannot be encoded; use a record, a bean, an enum, a sealed interface, a List<...>, Set<...> or Map<..., ...>, or add a converter with CompactCodec.withConverter");
  }

  private static IllegalArgumentException missingTypeArguments(Class<?> container) {
    return new IllegalArgumentException(
        "%s cannot be encoded without its type arguments; wrap it in a record that declares them, such as record Items(%s<%s> items)"
            .formatted(
                container.getName(),
                container.getSimpleName(),
                container == Map.class ? "String, Item" : "Item"));
  }

  Shape shape(Type type) {
    return shape(resolve(type, Map.of()));
  }

  private Shape shape(Generic type) {
    Shape shape = shapes.get(type);
    if (shape == null) {
      enclosing.push(type);
      if (enclosing.size() > ByteOutput.MAX_DEPTH) {
        throw new IllegalArgumentException(
            "types are nested more than " + ByteOutput.MAX_DEPTH + " times");
      }
      shape = compile(type);
      shapes.put(type, shape);
      enclosing.pop();
    }
    return shape;
  }

  private Shape compile(Generic type) {
    Class<?> raw = type.raw;
    Converter converter = converters.get(raw);
    if (converter != null) {
      return new ConvertedShape(converter, shape(converter.substitute()));
    }
    Shape scalar = ScalarShape.of(raw);
    if (scalar != null) {
      return scalar;
    }
    if (raw.isEnum()) {
      return new EnumShape(raw);
    }
    if (raw.isArray()) {
      return new ArrayShape(raw.getComponentType(), shape(raw.getComponentType()));
    }
    if (isOfTheJdk(raw)) {
      return container(raw, type.arguments);
    }
    if (raw.isSealed() && Modifier.isAbstract(raw.getModifiers())) {
      UnionShape union = new UnionShape(raw);
      shapes.put(type, union); // before its variants, which may contain it
      addVariants(union, type);
      return union;
    }
    return raw.isRecord() ? record(type) : plainClass(type);
  }

  private Shape container(Class<?> raw, List<Generic> arguments) {
    if (arguments.isEmpty()) {
      throw CONTAINERS.contains(raw) ? missingTypeArguments(raw) : unsupported(raw);
    } else if (raw == List.class || raw == Collection.class) {
      return new CollectionShape(raw, shape(arguments.get(0)));
    } else if (raw == Set.class) {
      return new CollectionShape(raw, key(arguments.get(0)));
    } else if (raw == Map.class) {
      return new MapShape(key(arguments.get(0)), shape(arguments.get(1)));
    } else if (raw != Optional.class) {
      throw unsupported(raw);
    }
    Shape value = shape(arguments.get(0));
    if (value instanceof OptionalShape) {
      throw new IllegalArgumentException(
          "an Optional of an Optional cannot be encoded; wrap the inner one in a record");
    }
    return new OptionalShape(value);
  }

  /**
   * Returns the shape of a set element or map key. It must not contain a set or a map, because hash
   * collisions in nested tables would multiply the time to compare two keys.
   */
  private Shape key(Generic type) {
    Shape key = shape(type);
    if (containsHashTable(key, new HashSet<>())) {
      throw new IllegalArgumentException(
          type.raw.getSimpleName()
              + " contains a set or a map, so it cannot be an element of a set or a key of a map; declare a List");
    }
    return key;
  }

  private boolean containsHashTable(Shape shape, Set<Shape> visited) {
    Shape sent = shape.onTheWire();
    return visited.add(sent)
        && (sent.isHashTable()
            || enclosing.stream().map(shapes::get).anyMatch(sent::equals)
            || sent.outline().parts().stream().anyMatch(part -> containsHashTable(part, visited)));
  }

  private Shape record(Generic type) {
    RecordShape shape = new RecordShape(type.raw);
    shapes.put(type, shape); // before its components, which may have the same type
    List<Part> parts = new ArrayList<>();
    for (RecordComponent component : type.raw.getRecordComponents()) {
      Field field =
          Stream.of(type.raw.getDeclaredFields())
              .filter(each -> each.getName().equals(component.getName()))
              .findFirst()
              .orElseThrow();
      parts.add(part(type, field, List.of(field)));
    }
    shape.link(parts);
    return shape;
  }

  private Shape plainClass(Generic type) {
    ClassShape shape = new ClassShape(type.raw);
    shapes.put(type, shape);
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < shape.declared.size(); i++) {
      parts.add(part(type, shape.declared.get(i), shape.declarationsOf(i)));
    }
    shape.link(parts);
    shape.requireDefaultsMatchInitializers();
    return shape;
  }

  private Part part(Generic owner, Field field, List<? extends AnnotatedElement> declarations) {
    try {
      return Part.of(
          field.getName(), shape(resolve(field.getGenericType(), bindings(owner))), declarations);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          owner.raw.getSimpleName() + "." + field.getName() + ": " + e.getMessage(), e);
    }
  }

  private void addVariants(UnionShape union, Generic sealed) {
    for (Class<?> permitted : sealed.raw.getPermittedSubclasses()) {
      Generic variant = asSubtype(permitted, sealed);
      if (permitted.isSealed()
          && Modifier.isAbstract(permitted.getModifiers())
          && !permitted.isEnum()) {
        addVariants(union, variant);
      } else {
        union.add(permitted, shape(variant));
      }
    }
    union.addRemoved(sealed.raw);
  }

  /**
   * Infers that {@code Ok<T> implements Result<T>} is an {@code Ok<Item>} in a {@code
   * Result<Item>}.
   */
  private static Generic asSubtype(Class<?> subtype, Generic parent) {
    Map<Type, Generic> bindings = new HashMap<>();
    List<Type> parents = new ArrayList<>(List.of(subtype.getGenericInterfaces()));
    parents.add(subtype.getGenericSuperclass());
    for (Type declared : parents) {
      if (declared instanceof ParameterizedType generic
          && generic.getRawType().equals(parent.raw)) {
        for (int i = 0; i < parent.arguments.size(); i++) {
          bindings.put(generic.getActualTypeArguments()[i], parent.arguments.get(i));
        }
      }
    }
    return new Generic(
        subtype,
        Stream.of(subtype.getTypeParameters())
            .map(variable -> resolve(variable, bindings))
            .toList());
  }

  /** Returns the arguments of a class and of its superclasses. */
  private static Map<Type, Generic> bindings(Generic type) {
    Map<Type, Generic> bindings = new HashMap<>();
    for (Generic each = type;
        !isOfTheJdk(each.raw);
        each = resolve(each.raw.getGenericSuperclass(), bindings)) {
      for (int i = 0; i < each.arguments.size(); i++) {
        bindings.put(each.raw.getTypeParameters()[i], each.arguments.get(i));
      }
    }
    return bindings;
  }

  private static Generic resolve(Type type, Map<Type, Generic> bindings) {
    if (type instanceof ParameterizedType generic) {
      return new Generic(
          (Class<?>) generic.getRawType(),
          Stream.of(generic.getActualTypeArguments())
              .map(argument -> resolve(argument, bindings))
              .toList());
    }
    if (type instanceof TypeVariable<?> variable) {
      // The bound may mention the variable itself, so its arguments are left out.
      Type bound = variable.getBounds()[0];
      Generic known = bindings.get(variable);
      return known != null
          ? known
          : resolve(
              bound instanceof ParameterizedType generic ? generic.getRawType() : bound, bindings);
    }
    if (type instanceof WildcardType wildcard) {
      return resolve(wildcard.getUpperBounds()[0], bindings);
    }
    if (type instanceof GenericArrayType array) {
      throw new IllegalArgumentException(array + " cannot be encoded; use a List<...>");
    }
    return new Generic((Class<?>) type, List.of());
  }
}
