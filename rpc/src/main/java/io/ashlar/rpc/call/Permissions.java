package io.ashlar.rpc.call;

import io.ashlar.rpc.Allow;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Allow} of a method. Where it would be ambiguous, a server does not start. */
public final class Permissions {
  private Permissions() {}

  /**
   * Returns the annotation of a method, or else that of the interface that declares it, or null.
   */
  public static @Nullable Allow of(Method method) {
    Allow own = method.getAnnotation(Allow.class);
    return own != null ? own : method.getDeclaringClass().getAnnotation(Allow.class);
  }

  /**
   * Checks that no annotation of a service would be ignored: neither that of an interface that
   * inherits a method, nor that of a second parent, nor that of an overridden declaration, nor that
   * of the implementation.
   *
   * @throws IllegalArgumentException if one would
   */
  public static void requireUnambiguous(
      Class<?> service, MethodSignature signature, Class<?> handler) {
    Method method = signature.method();
    Allow effective = of(method);
    Stream<@Nullable Allow> others =
        Stream.concat(
            Stream.of(service.getMethods())
                .filter(other -> isSame(other, method))
                .map(Permissions::of),
            heirs(service, method.getDeclaringClass())
                .map(heir -> heir.getAnnotation(Allow.class))
                .filter(Objects::nonNull));
    if (others.anyMatch(other -> !Objects.equals(other, effective))) {
      throw new IllegalArgumentException(
          signature.name()
              + " inherits different @Allow; declare it again in "
              + service.getName());
    }
    if (effective == null && overriddenBy(method).anyMatch(other -> of(other) != null)) {
      throw new IllegalArgumentException(
          signature.name()
              + " overrides a method that has @Allow; repeat the annotation in "
              + method.getDeclaringClass().getName());
    }
    List<Class<?>> implementors =
        Stream.<Class<?>>iterate(handler, Objects::nonNull, Class::getSuperclass)
            .flatMap(type -> Stream.concat(Stream.of(type), heirs(type, service)))
            .toList();
    for (Class<?> type : implementors) {
      Stream<AnnotatedElement> places =
          Stream.concat(
              Stream.of(type),
              Stream.of(type.getDeclaredMethods()).filter(own -> isSame(own, method)));
      if (places
          .map(place -> place.getAnnotation(Allow.class))
          .anyMatch(other -> other != null && !other.equals(effective))) {
        throw new IllegalArgumentException(
            signature.name()
                + " has an @Allow in "
                + type.getName()
                + ", where it has no effect; move it to the interface "
                + service.getName());
      }
    }
  }

  /** Returns the declarations that a method may override, including those with type variables. */
  private static Stream<Method> overriddenBy(Method method) {
    Class<?>[] types = method.getParameterTypes();
    return heirs(method.getDeclaringClass(), Object.class)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(other ->
            other.getName().equals(method.getName())
                && other.getParameterCount() == types.length
                && IntStream.range(0, types.length)
                    .allMatch(i -> other.getParameterTypes()[i].isAssignableFrom(types[i])));
  }

  private static boolean isSame(Method one, Method other) {
    return one.getName().equals(other.getName())
        && Arrays.equals(one.getParameterTypes(), other.getParameterTypes());
  }

  /** Returns the interfaces from a type up to an ancestor, without the ancestor. */
  private static Stream<Class<?>> heirs(Class<?> type, Class<?> ancestor) {
    return type == ancestor || !ancestor.isAssignableFrom(type)
        ? Stream.empty()
        : Stream.concat(
            Stream.of(type),
            Stream.of(type.getInterfaces()).flatMap(parent -> heirs(parent, ancestor)));
  }

  /** Rejects a method whose scopes or roles would never be checked. */
  public static void requireEnforced(MethodSignature method, boolean areChecked) {
    Allow allow = of(method.method());
    if (allow == null || allow.value().length + allow.roles().length == 0) {
      return;
    }
    if (allow.anonymous()) {
      throw new IllegalArgumentException(method.name() + " is anonymous and has scopes or roles");
    }
    if (!areChecked) {
      throw new IllegalArgumentException(
          method.name()
              + " needs scopes or roles, but the authenticator does not check them; see Authenticator.checksPermissions");
    }
  }
}
