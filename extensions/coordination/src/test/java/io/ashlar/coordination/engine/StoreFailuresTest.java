package io.ashlar.coordination.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.ConfigKey;
import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.IdUnavailableException;
import io.ashlar.coordination.InvalidConfigException;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Configurations and reservations on a store in memory, whose watch and writes the test controls.
 */
@Timeout(120)
class StoreFailuresTest implements Store {
  private static final String CURRENT = "ashlar/config/shop/current";
  private static final ConfigKey<Integer> RATE = ConfigKey.ofInt("rate", 0);

  private final Scope scope =
      new Scope(CoordinationOptions.ofDefaults().withTimeout(Duration.ofMinutes(1)), "test");
  private final NavigableMap<String, Versioned> entries = new ConcurrentSkipListMap<>();
  private volatile Runnable beforeWrite = () -> {};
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

  private void edit(String text) {
    put(CURRENT, text.getBytes(UTF_8));
  }

  @Test
  void importWithNewRevisionsKeepsTheOrderOfTheHistory() {
    open().update(values -> values.with(RATE, 1));
    edit("rate=2");
    assertThat(open().history()).hasSize(2);
    List.copyOf(entries.values()).forEach(entry -> put(entry.key(), entry.value()));

    edit("rate=oops");

    assertThat(open().get(RATE)).isEqualTo(2);
  }

  @Test
  void editIsSavedAlthoughTheFirstAttemptFailsAndATypoFollows() {
    edit("rate=2");
    beforeWrite =
        () -> {
          beforeWrite = () -> {};
          edit("rate=oops");
          throw new BackendUnavailableException("reset", null);
        };
    ConfigStore running = open();

    await().until(() -> !running.history().isEmpty());

    assertThat(open().get(RATE)).isEqualTo(2);
  }

  @Test
  void updateAfterADeletionKeepsChangesThatItsProcessHasNotSeen() {
    ConfigStore lagging = open();
    open().update(values -> values.with(RATE, 2));
    entries.remove(CURRENT);

    assertThat(lagging.update(values -> values.with("other", "x")).get(RATE)).isEqualTo(2);
  }

  @Test
  void historyThatThisReleaseRejectsIsNotTakenForAnEmptyStore() {
    WatchedConfig.open(scope, this, "shop", ConfigOptions.of())
        .update(values -> values.with("rate", "1.5"));
    entries.remove(CURRENT);

    assertThatThrownBy(this::open).isInstanceOf(InvalidConfigException.class);
  }

  @Test
  void reservationIsUndoneIfItsCallerHasGivenUp() {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    beforeWrite = response::join;
    Deadline standingStill = Deadline.after(Duration.ofMillis(1), () -> 0);
    assertThatThrownBy(() -> standingStill.call(this::reserve))
        .isInstanceOf(UnknownUpdateOutcomeException.class);

    response.complete(true);

    await().until(() -> !entries.isEmpty() && reserve());
  }

  @Test
  void malformedReservationNamesItsKey() {
    put("ashlar/reservations/job", "owner=a\nend=soon".getBytes(UTF_8));

    assertThatThrownBy(this::reserve).hasMessageContainingAll("reservations/job", "Delete the key");
  }

  private boolean reserve() {
    return StoredReservation.tryCreate(scope, this, "job", Instant.MAX).isPresent();
  }

  @Override
  public Versioned get(String key) {
    return entries.get(key);
  }

  @Override
  public List<Versioned> list(String prefix) {
    return entries.values().stream().filter(entry -> entry.key().startsWith(prefix)).toList();
  }

  @Override
  public synchronized long commit(
      String key, long revision, byte[] value, Map<String, byte[]> puts, List<String> deletes) {
    beforeWrite.run();
    if (revision != (entries.containsKey(key) ? get(key).revision() : 0)) {
      return 0;
    }
    put(key, value);
    puts.forEach((other, bytes) -> entries.put(other, new Versioned(other, bytes, lastRevision)));
    deletes.forEach(entries::remove);
    return lastRevision;
  }

  /** Delivers the first state, and then lags until the test releases an event. */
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

  @Test
  void editBeforeAnImportIsSaved() {
    open().update(values -> values.with(RATE, 1));
    edit("rate=2");
    List.copyOf(entries.values()).forEach(entry -> put(entry.key(), entry.value()));
    assertThat(open().get(RATE)).isEqualTo(2);

    edit("rate=oops");

    assertThat(open().get(RATE)).isEqualTo(2);
  }

  @Test
  void editThatIsTooLargeForTheHistoryIsRejected() {
    open().update(values -> values.with(RATE, 1));

    edit("rate=2\nfiller=" + "x".repeat(110_000));

    assertThat(open().get(RATE)).isEqualTo(1);
  }

  @Test
  void historyInANewerFormatIsNotTakenForAnEmptyStore() {
    ConfigStore running = open();

    put("ashlar/config/shop/history/" + "0".repeat(19), "#ashlar-format 99\n".getBytes(UTF_8));

    assertThatThrownBy(this::open).isInstanceOf(InvalidConfigException.class);
    assertThatThrownBy(() -> running.update(values -> values.with(RATE, 3)))
        .isInstanceOf(InvalidConfigException.class);
  }

  /** A history that was imported from an older cluster has numbers above all current revisions. */
  @Test
  void processThatMissedARepairAdoptsItDespiteAHigherImportedVersion() {
    put("ashlar/config/shop/history/%019d".formatted(5_000_000), "rate=1".getBytes(UTF_8));
    edit("rate=oops");
    ConfigStore lagging = open();
    assertThat(lagging.get(RATE)).isEqualTo(1);

    // The other process must stop watching, or it could take all of the events below.
    try (ConfigStore other = open()) {
      other.update(values -> values.with(RATE, 2));
    }
    edit("rate=oops again");
    watchEvents.release(10);

    await().atMost(Duration.ofMinutes(1)).until(() -> lagging.get(RATE) == 2);
  }

  @Test
  void updateAfterADeletionKeepsAnEditThatCouldNotBeSavedEarlier() {
    open().update(values -> values.with(RATE, 1));
    edit("rate=2");
    Thread updater = Thread.currentThread();
    beforeWrite =
        () -> {
          if (!Thread.currentThread().equals(updater)) {
            throw new BackendUnavailableException("the watch cannot write", null);
          }
        };
    ConfigStore running = open();

    entries.remove(CURRENT);

    assertThat(running.update(values -> values.with("other", "x")).get(RATE)).isEqualTo(2);
  }

  /** The first version is written and deleted between two events of a watch. */
  @Test
  void processWithDefaultsTakesADeletedVersionFromTheHistory() {
    ConfigStore lagging = open();
    try (ConfigStore other = open()) {
      other.update(values -> values.with(RATE, 2));
    }
    entries.remove(CURRENT);

    watchEvents.release(10);

    await().atMost(Duration.ofMinutes(1)).until(() -> lagging.get(RATE) == 2);
  }

  /** A slow process saves a valid edit only after another process has seen the next typo. */
  @Test
  void editThatEntersTheHistoryAfterATypoIsApplied() {
    try (ConfigStore other = open()) {
      other.update(values -> values.with(RATE, 1));
    }
    edit("rate=2");
    Versioned edit = get(CURRENT);
    edit("rate=oops");
    ConfigStore running = open();
    assertThat(running.get(RATE)).isEqualTo(1);

    put("ashlar/config/shop/history/%019d".formatted(edit.revision()), edit.value());
    watchEvents.release(10);

    await().atMost(Duration.ofMinutes(1)).until(() -> running.get(RATE) == 2);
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
