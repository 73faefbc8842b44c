package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The promises of a generator on every backend . */
@Timeout(180)
abstract class IdGeneratorContract {
  @RegisterExtension final Clients clients;
  private final AtomicLong millis =
      new AtomicLong(Instant.parse("2026-01-01T00:00:00Z").toEpochMilli());
  private final IdOptions options =
      IdOptions.ofDefaults()
          .withWorkers(7, 7)
          .withMaxWait(Duration.ZERO)
          .withClock(() -> Instant.ofEpochMilli(millis.get()));

  IdGeneratorContract(Backend backend) {
    clients = new Clients(backend);
  }

  private IdGenerator open(IdOptions options) {
    return clients.coordinator().ids("orders", options);
  }

  private int worker(IdGenerator generator) {
    return SnowflakeId.parse(generator.next(), options.epoch()).worker();
  }

  @Test
  void generatorsGetDistinctNumbersUntilNoneIsLeft() {
    IdOptions two = options.withWorkers(7, 8);

    assertThat(List.of(worker(open(two)), worker(open(two)))).containsExactlyInAnyOrder(7, 8);
    assertThatThrownBy(() -> open(two))
        .isInstanceOf(IdUnavailableException.class)
        .hasMessageContaining("all 2 worker numbers");
  }

  @Test
  void nextHolderStartsAboveTheLastTimestampEvenIfItsClockStepsBack() {
    IdGenerator first = open(options);
    long last = first.next();
    first.close();
    first.close();
    IdGenerator second = open(options);

    millis.addAndGet(-5);
    assertThatThrownBy(second::next)
        .isInstanceOf(IdUnavailableException.class)
        .hasMessageContaining("5 ms behind");
    millis.addAndGet(6);

    assertThat(second.next()).isGreaterThan(last);
    assertThatThrownBy(first::next).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void generatorThatWasSuspendedBeyondItsLeaseStopsUsingItsNumber() {
    AtomicLong ahead = new AtomicLong(Clients.LONG.toMillis() + 1);
    IdGenerator suspended = open(options);
    IdGenerator successor =
        open(options.withClock(() -> Instant.ofEpochMilli(millis.get() + ahead.get())));
    assertThat(worker(successor)).isEqualTo(7);

    millis.addAndGet(ahead.getAndSet(0));

    assertThatThrownBy(suspended::next).isInstanceOf(IdUnavailableException.class);
  }

  @Test
  void anotherEpochIsRejected() {
    open(options).close();

    assertThatThrownBy(() -> open(options.withEpoch(Instant.EPOCH.plusSeconds(1_000_000_000))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("2025-01-01");
  }

  @Test
  @Tag("long")
  void lostMessageNeverGivesOneWorkerNumberToTwoGenerators() {
    Coordinator other = clients.coordinator();

    clients.withEachMessageLost((provider, name) -> {
      Throwable failure = catchThrowable(() -> provider.ids(name, options).next());
      if (failure == null) {
        assertThatThrownBy(() -> other.ids(name, options))
            .isInstanceOf(IdUnavailableException.class);
      } else {
        assertThat(failure).isInstanceOf(BackendUnavailableException.class);
      }
    });
  }
}
