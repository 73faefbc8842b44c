package io.ashlar.testkit.random;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Samples the constants of an enum, so that a generated test can name what it tries.
 *
 * <pre>
 * enum Step { &#64;Weight(7) PUT, &#64;Weight(2) GET, CLEAR }
 *
 * switch (Choices.sample(random, Step.class)) { ... }
 * </pre>
 *
 * <p>Use an {@link OperationGenerator} instead if a failing sequence should be shrunk. Thread-safe.
 */
public final class Choices {
  /** Each constant of an enum, as many times as its weight says. */
  private static final ClassValue<List<Object>> TICKETS =
      new ClassValue<>() {
        @Override
        protected List<Object> computeValue(Class<?> type) {
          List<Object> tickets = new ArrayList<>();
          for (Object constant : type.getEnumConstants()) {
            tickets.addAll(Collections.nCopies(weightOf((Enum<?>) constant), constant));
          }
          return List.copyOf(tickets);
        }
      };

  private Choices() {}

  /**
   * {@return a constant, with a probability in proportion to its {@link Weight}}
   *
   * @param random the source of randomness, of which this method takes one bounded integer
   * @param type an enum with at least one constant
   * @param <E> the type of the enum
   * @throws IllegalArgumentException if the enum is empty, or a weight is not positive
   */
  public static <E extends Enum<E>> E sample(RandomGenerator random, Class<E> type) {
    List<Object> tickets = TICKETS.get(type);
    return type.cast(tickets.get(random.nextInt(tickets.size())));
  }

  private static int weightOf(Enum<?> constant) {
    Weight weight;
    try {
      weight = constant.getDeclaringClass().getField(constant.name()).getAnnotation(Weight.class);
    } catch (NoSuchFieldException e) {
      throw new LinkageError("the enum constant " + constant + " has no field", e);
    }
    if (weight != null && weight.value() < 1) {
      throw new IllegalArgumentException(
          "the weight of " + constant + " is " + weight.value() + ", must be >= 1");
    }
    return weight == null ? 1 : weight.value();
  }
}
