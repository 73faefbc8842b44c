package io.ashlar.sharding.sql;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A literal, or a placeholder with its parameter.
 *
 * @param content a {@code BigInteger} or a {@code String} for a literal
 */
record Value(@Nullable Object content, boolean isLiteral) {
  /**
   * Returns the elements of an array parameter, or null if the parameter has another form, such as
   * the driver's own array.
   */
  @Nullable List<?> elements() {
    return switch (content) {
      case Collection<?> collection -> new ArrayList<>(collection);
      case Object[] array -> Arrays.asList(array);
      case long[] array -> Arrays.stream(array).boxed().toList();
      case int[] array -> Arrays.stream(array).boxed().toList();
      case null, default -> null;
    };
  }

  /**
   * Returns an array parameter with some of this one's {@link #elements}. It keeps the Java type,
   * from which the driver derives the SQL type.
   */
  Value withElements(List<?> elements) {
    if (content instanceof Collection) {
      return new Value(elements, false);
    }
    Class<?> type = requireNonNull(content).getClass().getComponentType();
    Object array = Array.newInstance(type, elements.size());
    for (int i = 0; i < elements.size(); i++) {
      Array.set(array, i, elements.get(i));
    }
    return new Value(array, false);
  }
}
