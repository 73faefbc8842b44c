package io.ashlar.coordination.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.SourcePatch;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.SnowflakeId;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SnowflakeTest {
  private static final long START = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  @Seeds(value = 1, quick = 1)
  @Tag("long")
  void tenMillionIdsUnderRestartsPausesAndClockStepsHaveNoDuplicate(long seed) {
    assertThat(new IdFleet(Tier.select(1_000_000, 10_000_000, 10_000_000)).applyAsLong(seed))
        .isZero();
  }

  static Stream<SourcePatch> mutants() {
    String root = "io.ashlar.coordination";
    return Stream.of(
        new SourcePatch(
            root, "engine/WorkerLease", "new Range(worker, stored.limit,", "new Range(worker, 0,"),
        new SourcePatch(
            root, "engine/Snowflake", "|| now > range.limit()", "|| range.worker() < 0"),
        new SourcePatch(root, "engine/Snowflake", " || now < lastMillis", ""));
  }

  /** A successor below the limit, a holder beyond it, and a clock that is trusted. */
  @Tag("long")
  @ParameterizedTest
  @MethodSource("mutants")
  void simulationDetectsBrokenGenerators(SourcePatch mutant) throws ReflectiveOperationException {
    var constructor = mutant.load("engine.IdFleet").getConstructor(int.class);

    assertThat(LongStream.range(0, 20))
        .anyMatch(seed -> {
          try {
            return ((LongUnaryOperator) constructor.newInstance(1_000_000)).applyAsLong(seed) > 0;
          } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private static Snowflake generator(LongSupplier millis) {
    IdOptions options =
        IdOptions.ofDefaults().withClock(() -> Instant.ofEpochMilli(millis.getAsLong()));
    Registers anything =
        new Registers() {
          @Override
          public Versioned get(String key) {
            return null;
          }

          @Override
          public boolean compareAndSet(String key, long revision, byte[] value) {
            return true;
          }
        };
    return new Snowflake(
        new WorkerLease(anything, "", options, Duration.ofHours(1)),
        options.withMaxWait(Duration.ofMinutes(1)));
  }

  @Test
  void waitsForAClockThatHasSteppedBackSlightly() {
    AtomicLong millis = new AtomicLong(START);
    Snowflake ids = generator(millis::incrementAndGet);
    long before = ids.next();

    millis.addAndGet(-20);

    assertThat(ids.next()).isGreaterThan(before);
  }

  @Test
  void waitForTheClockEndsAtAnInterruptOrTheDeadline() {
    AtomicLong millis = new AtomicLong(START);
    Snowflake ids = generator(millis::get);
    ids.next();
    millis.addAndGet(-20);

    assertThatThrownBy(() -> Deadline.after(Duration.ofMillis(5)).call(ids::next))
        .isInstanceOfAny(DeadlineExceededException.class, CallAbandonedException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(ids::next).isInstanceOf(CallAbandonedException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void exhaustedSequenceContinuesInTheNextMillisecond() {
    AtomicLong readings = new AtomicLong();
    Snowflake ids = generator(() -> START + readings.incrementAndGet() / 4_200);

    long[] made = LongStream.generate(ids::next).limit(4_097).toArray();

    assertThat(made).isSorted().doesNotHaveDuplicates();
    assertThat(SnowflakeId.parse(made[4_096], Instant.EPOCH).sequence()).isZero();
  }
}
