package io.ashlar.spring.config;

import java.util.Arrays;
import java.util.Optional;
import org.springframework.util.ClassUtils;

/**
 * A type that Spring Boot 4 has moved to another package. The same starter jar supports Spring Boot
 * 3 and 4, so it implements such interfaces with dynamic proxies.
 *
 * @param type the type in the version that is present
 */
public record MovedType(Class<?> type) {
  /**
   * {@return the first of the types that is present}
   *
   * @param names the type's names, in any order
   */
  public static Optional<MovedType> find(String... names) {
    ClassLoader loader = MovedType.class.getClassLoader();
    return Arrays.stream(names)
        .filter(name -> ClassUtils.isPresent(name, loader))
        .findFirst()
        .map(name -> new MovedType(ClassUtils.resolveClassName(name, loader)));
  }
}
