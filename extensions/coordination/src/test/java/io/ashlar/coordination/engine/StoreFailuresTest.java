package io.ashlar.coordination.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.ConfigKey;
import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.IdUnavailableException;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Configurations and ids on a store in memory, which the test controls. */
@Timeout(120)
class StoreFailuresTest implements Store {
  private static final ConfigKey<Integer> RATE = ConfigKey.ofInt("rate", 0);

  private final Scope scope =
      new Scope(CoordinationOptions.ofDefaults().withTimeout(Duration.ofMinutes(1)), "test");
  private final NavigableMap<String, Versioned> entries = new ConcurrentSkipListMap<>();
  private final Semaphore watchEvents = new Semaphore(0);
  private long lastRevision;

  @AfterEach
  void close() {
    scope.close();
  }

  private ConfigStore open() {
    return WatchedConfig.open(scope, this, "shop", ConfigOptions.of(RATE));
  }

  private synchronized void put(String key, byte[] value) {
    entries.put(key, new Versioned(key, value, ++lastRevision));
  }

  @Override
  public Versioned get(String key) {
    return entries.get(key);
  }

  @Override
  public synchronized long commit(String key, long revision, byte[] value) {

    if (revision != (entries.containsKey(key) ? get(key).revision() : 0)) {
      return 0;
    }
    put(key, value);
    return lastRevision;
  }

  /** Delivers the first state, and then lags indefinitely. */
  @Override
  public Feed<Optional<Versioned>> watch(String key) {
    AtomicBoolean hasDelivered = new AtomicBoolean();
    return () -> {
      if (hasDelivered.getAndSet(true)) {
        try {
          watchEvents.acquire();
        } catch (InterruptedException e) {
          throw Waits.interrupted("watch", e);
        }
      }
      return Optional.ofNullable(get(key));
    };
  }

  /** The store restarts empty, with lower revisions, and the watch has not noticed yet. */
  @Test
  void writerReadsItsUpdateAfterTheStoreHasLostItsData() {
    lastRevision = 100;
    ConfigStore config = open();
    config.update(values -> values.with(RATE, 1));
    entries.clear();
    lastRevision = 0;

    config.update(values -> values.with(RATE, 2));

    assertThat(config.get(RATE)).isEqualTo(2);
  }

  /** A value was truncated in the middle of an emoji. */
  @Test
  void unpairedSurrogateInAValueIsPreserved() {
    String truncated = "\ud83d\ude00\\\ud83d";

    open().update(values -> values.with("text", truncated));

    assertThat(open().current().values()).containsEntry("text", truncated);
  }

  /** A suspended generator gets its number back after another owner, and the response is lost. */
  @Test
  void claimWithALostResponseDoesNotReuseTheTimestampsOfAnotherOwner() {
    AtomicLong millis = new AtomicLong(Instant.parse("2026-01-01T00:00:00Z").toEpochMilli());
    IdOptions options =
        IdOptions.ofDefaults()
            .withWorkers(7, 7)
            .withMaxWait(Duration.ZERO)
            .withClock(() -> Instant.ofEpochMilli(millis.get()));
    AtomicBoolean losesResponse = new AtomicBoolean();
    Registers lossy =
        new Registers() {
          @Override
          public Versioned get(String key) {
            return entries.get(key);
          }

          @Override
          public boolean compareAndSet(String key, long revision, byte[] value) {
            boolean isWritten = StoreFailuresTest.this.compareAndSet(key, revision, value);
            if (losesResponse.getAndSet(false)) {
              throw new UnknownUpdateOutcomeException("no response", null);
            }
            return isWritten;
          }
        };
    Duration lease = Duration.ofSeconds(10);
    Snowflake suspended = new Snowflake(new WorkerLease(lossy, "", options, lease), options);
    Snowflake other = new Snowflake(new WorkerLease(this, "", options, lease), options);
    suspended.next();
    millis.addAndGet(20_000);
    long otherId = other.next();
    other.close();
    millis.addAndGet(5);
    losesResponse.set(true);
    assertThatThrownBy(suspended::next).isInstanceOf(BackendUnavailableException.class);

    millis.addAndGet(-5);

    assertThatThrownBy(suspended::next).isInstanceOf(IdUnavailableException.class);
    millis.addAndGet(20_000);
    assertThat(suspended.next()).isGreaterThan(otherId);
  }
}
