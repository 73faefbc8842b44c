package io.ashlar.network.codec;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A compact binary codec for records and what they usually contain.
 *
 * <p><b>Types.</b> Primitive types and their boxes, {@code String}, {@code byte[]} and other
 * arrays, enums, {@code UUID}, {@code BigInteger}, {@code BigDecimal}, the usual classes of {@code
 * java.time}, {@code Optional}, {@code List}, {@code Set}, {@code Collection}, {@code Map}, and
 * records of all these, also generic ones. Null is a value of every type that is not primitive.
 *
 * <p><b>Schema.</b> The Java types are the schema. No names are sent, neither of classes nor of
 * components. Therefore the order of the components of a record, and of the constants of an enum,
 * must not change, and new ones are added at the end. Old and new versions then understand each
 * other. The page {@code docs/formats/rpc.md} specifies every byte.
 *
 * <p>Thread-safe.
 */
public final class CompactCodec implements Codec {
  private static final CompactCodec INSTANCE = new CompactCodec();
  private static final int ID = 1;

  private final Map<Type, Shape> shapes = new ConcurrentHashMap<>();

  private CompactCodec() {}

  /**
   * Returns the codec, which has no options.
   *
   * @return the same codec each time
   */
  public static CompactCodec ofDefaults() {
    return INSTANCE;
  }

  @Override
  public int id() {
    return ID;
  }

  @Override
  public Format<Object> format(Type type) {
    return shape(type);
  }

  @Override
  public Format<@Nullable Object[]> parameters(Type... types) {
    Shape[] each = new Shape[types.length];
    for (int i = 0; i < types.length; i++) {
      each[i] = shape(types[i]);
    }
    return new ParametersShape(each);
  }

  private Shape shape(Type type) {
    Shape known = shapes.get(type);
    if (known != null) {
      return known;
    }
    Compilation compilation = new Compilation();
    Shape shape = compilation.shape(type, Map.of());
    shapes.putAll(compilation.found); // complete from here on
    shapes.put(type, shape);
    return shape;
  }

  @Override
  public String toString() {
    return "CompactCodec";
  }

  /** A generic class with its arguments, all type variables replaced. */
  private record Generic(Class<?> type, List<Type> arguments) implements Type {}

  /** The shapes of one type and of all types in it. */
  private final class Compilation {
    final Map<Type, Shape> found = new HashMap<>();

    Shape shape(Type declared, Map<TypeVariable<?>, Type> bindings) {
      Type type = resolve(declared, bindings);
      Shape known = shapes.getOrDefault(type, found.get(type));
      if (known != null) {
        return known;
      }
      Class<?> raw = type instanceof Generic generic ? generic.type() : (Class<?>) type;
      List<Type> arguments = type instanceof Generic generic ? generic.arguments() : List.of();
      if (raw.isRecord()) {
        return recordShape(type, raw, arguments);
      }
      Shape shape = ScalarShape.of(raw);
      if (shape != null) {
        return shape;
      } else if (raw.isEnum()) {
        shape = new EnumShape(raw);
      } else if (raw.isArray()) {
        shape = new ArrayShape(raw.getComponentType(), shape(raw.getComponentType(), bindings));
      } else {
        shape = container(raw, arguments);
      }
      found.put(type, shape);
      return shape;
    }

    private Shape recordShape(Type type, Class<?> raw, List<Type> arguments) {
      RecordShape shape = new RecordShape(raw);
      found.put(type, shape); // before its components, which may have the same type
      TypeVariable<?>[] variables = raw.getTypeParameters();
      Map<TypeVariable<?>, Type> inner = new HashMap<>();
      for (int i = 0; i < arguments.size(); i++) {
        inner.put(variables[i], arguments.get(i));
      }
      List<Shape> components = new ArrayList<>();
      for (RecordComponent component : raw.getRecordComponents()) {
        try {
          components.add(shape(component.getGenericType(), inner));
        } catch (IllegalArgumentException e) {
          String place = raw.getSimpleName() + "." + component.getName();
          throw new IllegalArgumentException(place + ": " + e.getMessage(), e);
        }
      }
      shape.link(components.toArray(Shape[]::new));
      return shape;
    }

    private Shape container(Class<?> raw, List<Type> arguments) {
      if (raw == Map.class && arguments.size() == 2) {
        return new MapShape(shape(arguments.get(0), Map.of()), shape(arguments.get(1), Map.of()));
      }
      if (arguments.size() == 1) {
        if (raw == Optional.class) {
          return new OptionalShape(shape(arguments.get(0), Map.of()));
        }
        if (raw == List.class || raw == Collection.class || raw == Set.class) {
          return new CollectionShape(shape(arguments.get(0), Map.of()), raw == Set.class);
        }
      }
      throw new IllegalArgumentException(
          raw.getName()
              + " cannot be encoded; use a record, an enum, a List<...>, Set<...> or Map<..., ...>,"
              + " or a type that CompactCodec lists");
    }

    private Type resolve(Type type, Map<TypeVariable<?>, Type> bindings) {
      if (type instanceof ParameterizedType parameterized) {
        List<Type> arguments = new ArrayList<>();
        for (Type argument : parameterized.getActualTypeArguments()) {
          arguments.add(resolve(argument, bindings));
        }
        return new Generic((Class<?>) parameterized.getRawType(), arguments);
      }
      if (type instanceof TypeVariable<?> variable) {
        Type bound = bindings.get(variable);
        return bound != null ? bound : resolve(variable.getBounds()[0], bindings);
      }
      if (type instanceof WildcardType wildcard) {
        return resolve(wildcard.getUpperBounds()[0], bindings);
      }
      if (type instanceof GenericArrayType array) {
        throw new IllegalArgumentException(array + " cannot be encoded; use a List<...>");
      }
      return type;
    }
  }
}
