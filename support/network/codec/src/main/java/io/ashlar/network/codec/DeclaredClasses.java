package io.ashlar.network.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ashlar.network.bytes.CodecException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a value that has more fields than its declared class. JSON does not name the class of an
 * object, so Jackson would read the declared class and drop the fields of the subclass.
 */
final class DeclaredClasses {
  private DeclaredClasses() {}

  /**
   * Returns whether the values of a declared class must be checked.
   *
   * @param annotated tests whether the class or the property has an annotation
   * @param customReader the annotation that lets the application choose the class of a value
   */
  static boolean needsCheck(
      Class<?> declared,
      Predicate<Class<? extends Annotation>> annotated,
      Class<? extends Annotation> customReader) {
    return (declared.getModifiers() & (Modifier.FINAL | Modifier.ABSTRACT)) == 0
        && !declared.isEnum()
        && !ShapeCompiler.isOfTheJdk(declared)
        && !annotated.test(JsonTypeInfo.class)
        && !annotated.test(customReader);
  }

  /**
   * Checks a value, or the elements of a container.
   *
   * @param declared the declared class of the value, or of the innermost elements
   * @throws CodecException if a subclass adds a field
   */
  static void check(Class<?> declared, @Nullable Object value) {
    if (value == null || value.getClass() == declared) {
      return;
    }
    if (declared.isInstance(value)) {
      DroppedFields.checkSubclass(declared, value.getClass());
    } else if (value instanceof Collection<?> elements) {
      elements.forEach(element -> check(declared, element));
    } else if (value instanceof Object[] elements) {
      check(declared, Arrays.asList(elements));
    } else if (value instanceof Map<?, ?> map) {
      check(declared, map.values());
    } else if (value instanceof Optional<?> optional) {
      check(declared, optional.orElse(null));
    } else if (value instanceof AtomicReference<?> reference) {
      check(declared, reference.get());
    }
  }
}
