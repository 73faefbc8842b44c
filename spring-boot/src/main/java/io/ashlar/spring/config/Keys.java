package io.ashlar.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** Turns the keys of rate limits and shared caches into strings. */
public final class Keys {
  private static final ClassValue<Boolean> HAS_TO_STRING =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return type.isArray()
              || ClassUtils.getMethod(type, "toString").getDeclaringClass() != Object.class;
        }
      };

  private Keys() {}

  /**
   * {@return a string that is the same for equal keys}
   *
   * @param key the key, or null
   * @throws IllegalArgumentException if the string would differ for each object
   */
  public static String text(@Nullable Object key) {
    if (key != null && !HAS_TO_STRING.get(key.getClass())) {
      throw new IllegalArgumentException(
          "the key "
              + key.getClass().getName()
              + " needs a toString(), or an expression such as #user.id");
    }
    return ObjectUtils.nullSafeToString(key);
  }
}
