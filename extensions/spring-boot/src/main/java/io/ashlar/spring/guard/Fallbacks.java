package io.ashlar.spring.guard;

import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.spring.Guarded;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The overloads of the fallback method of one guarded method. */
final class Fallbacks {
  private final int parameterCount;

  /**
   * The overloads by the exception class that they handle. The key is {@link Object} for the
   * overload without an exception parameter.
   */
  private final Map<Class<?>, Method> overloads = new HashMap<>();

  Fallbacks(Method guarded, Class<?> owner, String name) {
    parameterCount = guarded.getParameterCount();
    ReflectionUtils.doWithMethods(
        owner,
        candidate -> {
          if (AnnotatedElementUtils.hasAnnotation(candidate, Guarded.class)) {
            throw new IllegalArgumentException(
                "the fallback "
                    + name
                    + " is called without a proxy, so its own @Guarded would be ignored; let it call another bean");
          }
          ReflectionUtils.makeAccessible(candidate);
          Class<?>[] types = candidate.getParameterTypes();
          overloads.putIfAbsent(
              types.length == parameterCount ? Object.class : types[parameterCount], candidate);
        },
        candidate ->
            candidate.getName().equals(name)
                && !(name.equals(guarded.getName())
                    && candidate.getParameterCount() == parameterCount)
                && fits(candidate, guarded));
    if (overloads.isEmpty()) {
      throw new IllegalArgumentException(
          "the fallback "
              + name
              + " must be a method of the same class with the same return type and"
              + " parameters, optionally followed by an exception");
    }
  }

  private boolean fits(Method candidate, Method guarded) {
    Class<?>[] types = candidate.getParameterTypes();
    boolean hasException =
        types.length == parameterCount + 1
            && Throwable.class.isAssignableFrom(types[parameterCount]);
    return (types.length == parameterCount || hasException)
        && Arrays.equals(Arrays.copyOf(types, parameterCount), guarded.getParameterTypes())
        && ClassUtils.isAssignable(guarded.getReturnType(), candidate.getReturnType())
        && hasFittingTypeArguments(candidate, guarded);
  }

  private static boolean hasFittingTypeArguments(Method candidate, Method guarded) {
    ResolvableType wanted = ResolvableType.forMethodReturnType(guarded);
    ResolvableType found = ResolvableType.forMethodReturnType(candidate);
    return !wanted.hasGenerics()
        || wanted.hasUnresolvableGenerics()
        || found.hasUnresolvableGenerics()
        || wanted.isAssignableFrom(found);
  }

  /**
   * Returns the most specific exception class in the signatures that matches a failure, or null.
   */
  @Nullable Class<?> declaredFor(Throwable failure) {
    for (Class<?> type = failure.getClass(); type != Object.class; type = type.getSuperclass()) {
      if (overloads.containsKey(type)) {
        return type;
      }
    }
    return null;
  }

  /** Returns the result of the most specific overload, or throws the exception if there is none. */
  @Nullable Object handle(MethodInvocation invocation, Throwable failure) throws Throwable {
    if (failure instanceof TimeLimitExceededException
        && !overloads.containsKey(failure.getClass())
        && overloads.containsKey(TimeoutException.class)) {
      return handle(invocation, new TimeoutException(failure.getMessage()).initCause(failure));
    }
    Class<?> declared = declaredFor(failure);
    Method fallback = overloads.get(declared == null ? Object.class : declared);
    if (fallback == null) {
      throw failure;
    }
    Object[] arguments = Arrays.copyOf(invocation.getArguments(), fallback.getParameterCount());
    if (declared != null) {
      arguments[parameterCount] = failure;
    }
    return AopUtils.invokeJoinpointUsingReflection(invocation.getThis(), fallback, arguments);
  }
}
