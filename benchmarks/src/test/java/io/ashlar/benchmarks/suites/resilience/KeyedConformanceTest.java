package io.ashlar.benchmarks.suites.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class KeyedConformanceTest {
  private final KeyedConformance conformance = new KeyedConformance();

  @ParameterizedTest
  @ValueSource(classes = {AshlarKeyed.class, Bucket4jKeyed.class})
  void isMetByEveryAdapter(Class<?> adapter) {
    assertThatCode(() -> conformance.check(adapter.getName())).doesNotThrowAnyException();
  }

  @Test
  void namesTheRuleThatAnAdapterBreaks() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> conformance.check(OneForAll.class.getName()))
        .withMessageContaining("grants what a key has: expected 1000, was 3");
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> conformance.check(Generous.class.getName()))
        .withMessageContaining("rejects what it has not: expected 0, was 1000");
  }

  /** Red when the table is weighed before its keys are in it, or without them. */
  @Test
  void measuresTheMemoryOfAKey() {
    assertThat(bytes(AshlarKeyed.class)).isBetween(8.0, 40.0);
    assertThat(bytes(Bucket4jKeyed.class)).isBetween(150.0, 500.0);
  }

  @Test
  void findsNoJarWhereClassesAreRunFromFolders() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> new JarSize().check(Missing.class.getName()))
        .withMessage("no jar nowhere on the class path");
    assertThat(new JarSize().count(JarSize.Resilience4j.class.getName()).get(JarSize.KILOBYTES))
        .isBetween(300.0, 450.0);
  }

  private static double bytes(Class<?> adapter) {
    return new KeyedFootprint().count(adapter.getName()).get(KeyedFootprint.BYTES);
  }

  /** A library that is not there. */
  public static final class Missing implements Supplier<List<String>> {
    @Override
    public List<String> get() {
      return List.of("nowhere");
    }
  }

  /** One limit for all keys together. */
  public static final class OneForAll implements Keyed {
    @Override
    public Limited of(long permits, Duration period, int keys) {
      AtomicLong left = new AtomicLong(permits);
      return new Limited(left, key -> left.getAndDecrement() > 0);
    }
  }

  /** No limit. */
  public static final class Generous implements Keyed {
    @Override
    public Limited of(long permits, Duration period, int keys) {
      return new Limited(this, key -> true);
    }
  }
}
