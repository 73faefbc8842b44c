package io.ashlar.rpc.call;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The type arguments that an interface gives to its parents.
 *
 * <p>In {@code interface Users extends Store<User>}, the inherited method {@code T find(String)}
 * returns a {@code User}. Reflection alone says {@code T}, which cannot be decoded.
 */
final class TypeArguments {
  private final Map<TypeVariable<?>, Type> known = new HashMap<>();

  private record Parameterized(Class<?> raw, List<Type> arguments) implements ParameterizedType {
    @Override
    public Type[] getActualTypeArguments() {
      return arguments.toArray(Type[]::new);
    }

    @Override
    public Type getRawType() {
      return raw;
    }

    @Override
    public @Nullable Type getOwnerType() {
      return raw.getDeclaringClass();
    }
  }

  TypeArguments(Class<?> service) {
    addParentsOf(service);
  }

  private void addParentsOf(Class<?> type) {
    for (Type parent : type.getGenericInterfaces()) {
      Class<?> raw = rawTypeOf(parent);
      if (parent instanceof ParameterizedType generic) {
        TypeVariable<?>[] variables = raw.getTypeParameters();
        for (int i = 0; i < variables.length; i++) {
          known.put(variables[i], resolve(generic.getActualTypeArguments()[i]));
        }
      }
      addParentsOf(raw);
    }
  }

  private static Class<?> rawTypeOf(Type type) {
    return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
  }

  /** Returns a type with all known variables replaced. */
  Type resolve(Type type) {
    if (known.isEmpty()) {
      return type;
    }
    if (type instanceof TypeVariable<?> variable) {
      return known.getOrDefault(variable, variable);
    }
    if (type instanceof WildcardType wildcard) {
      return resolve(wildcard.getUpperBounds()[0]);
    }
    if (type instanceof ParameterizedType generic) {
      return new Parameterized(
          rawTypeOf(generic),
          Arrays.stream(generic.getActualTypeArguments()).map(this::resolve).toList());
    }
    return type;
  }
}
