package io.ashlar.kv.bucket;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.coordinator.ConditionalWrite;
import io.ashlar.kv.coordinator.ReadOperation;
import io.ashlar.kv.version.Cell;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bucket whose writes are decided by Paxos, so that they can have conditions. Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class PaxosBucket<K, V> extends QuorumBucket<K, V> implements ConditionalBucket<K, V> {
  private static final Duration RETRY_AFTER = Duration.ofMillis(10);

  public PaxosBucket(BucketAccess<K, V> access, @Nullable Duration timeToLive) {
    super(access, MAJORITY, MAJORITY, timeToLive);
  }

  @Override
  ConditionalWrite writing(byte[] key, Cell cell, long timeToLiveMillis) {
    return new ConditionalWrite(
        access.runtime.coordinator(), access.binding, key, cell, timeToLiveMillis);
  }

  @Override
  public boolean putIfAbsent(K key, V value) {
    return inserting(key, value, timeToLive).run();
  }

  @Override
  public CompletableFuture<Boolean> putIfAbsentAsync(K key, V value) {
    return begin(() -> inserting(key, value, timeToLive).runAsync());
  }

  @Override
  public boolean putIfAbsent(K key, V value, Duration duration) {
    return inserting(key, value, checked(duration)).run();
  }

  @Override
  public CompletableFuture<Boolean> putIfAbsentAsync(K key, V value, Duration duration) {
    return begin(() -> inserting(key, value, checked(duration)).runAsync());
  }

  @Override
  public boolean compareAndSet(K key, V expected, V value) {
    return replacing(key, expected, requireValue(value), timeToLive).run();
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(K key, V expected, V value) {
    return begin(() -> replacing(key, expected, requireValue(value), timeToLive).runAsync());
  }

  @Override
  public boolean compareAndSet(K key, V expected, V value, Duration duration) {
    return replacing(key, expected, requireValue(value), checked(duration)).run();
  }

  @Override
  public CompletableFuture<Boolean> compareAndSetAsync(
      K key, V expected, V value, Duration duration) {
    return begin(() -> replacing(key, expected, requireValue(value), checked(duration)).runAsync());
  }

  @Override
  public boolean compareAndDelete(K key, V expected) {
    return replacing(key, expected, /* value= */ null, /* duration= */ null).run();
  }

  @Override
  public CompletableFuture<Boolean> compareAndDeleteAsync(K key, V expected) {
    return begin(
        () -> replacing(key, expected, /* value= */ null, /* duration= */ null).runAsync());
  }

  @Override
  public @Nullable V update(K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
    Change change = new Change(key, function);
    change.prepareNextWrite(access.runtime.call(change.reading()).whole()).run();
    return change.value;
  }

  @Override
  public CompletableFuture<@Nullable V> updateAsync(
      K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
    return this.<@Nullable V>begin(() -> {
      Change change = new Change(key, function);
      return access
          .runtime
          .begin(change.reading())
          .thenCompose(read -> change.prepareNextWrite(read.whole()).runAsync())
          .<@Nullable V>thenApply(isWritten -> change.value);
    });
  }

  /** Runs the start of a call, whose future also fails if an argument is rejected. */
  private <T extends @Nullable Object> CompletableFuture<T> begin(
      Supplier<CompletableFuture<T>> call) {
    return CompletableFuture.completedFuture(call).thenCompose(Supplier::get);
  }

  private V requireValue(V value) {
    return Objects.requireNonNull(value, "value");
  }

  private Change inserting(K key, V value, @Nullable Duration duration) {
    return new Change(key, Objects::isNull, found -> value, duration)
        .writing(Cell.tombstone(), requireValue(value));
  }

  private Change replacing(K key, V expected, @Nullable V value, @Nullable Duration duration) {
    Cell guess = cellOf(Objects.requireNonNull(expected, "expected"), NO_TIME_TO_LIVE);
    // Matching values can differ in their stored bytes, so a conflict is compared again. A value of
    // an older type matches after it is encoded again, even if its class has no equals by content.
    Predicate<@Nullable V> matches =
        found ->
            Objects.deepEquals(found, expected)
                || (found != null && Arrays.equals(access.values.encode(found), guess.copyValue()));
    return new Change(key, matches, found -> value, duration).writing(guess, value);
  }

  /**
   * Writes a key until a write succeeds, or a value fails the condition. A write is repeated only
   * after a conflict, which proves that it had no effect. Used by one thread at a time.
   */
  private final class Change {
    private final byte[] key;
    private final Predicate<@Nullable V> condition;
    private final Function<? super @Nullable V, ? extends @Nullable V> function;
    private final @Nullable Deadline deadline = Deadline.current();
    private final long startNanos = access.runtime.settings.ticker().getAsLong();
    private final long timeToLiveMillis;
    private boolean keepsExpiry;
    private int attempts;
    private @Nullable V value;

    /** The next write, or null if the condition has failed. */
    private @Nullable ConditionalWrite write;

    /** Creates an update, which accepts any value and keeps its expiry. */
    Change(K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
      this(key, found -> true, function, timeToLive);
      keepsExpiry = true;
    }

    Change(
        K key,
        Predicate<@Nullable V> condition,
        Function<? super @Nullable V, ? extends @Nullable V> function,
        @Nullable Duration duration) {
      this.key = access.key(key);
      this.condition = condition;
      this.function = Objects.requireNonNull(function, "function");
      this.timeToLiveMillis = millisOf(duration);
    }

    ReadOperation reading() {
      return access.read(key, MAJORITY);
    }

    Change writing(Cell expected, @Nullable V next) {
      long millis = next == null ? NO_TIME_TO_LIVE : timeToLiveMillis;
      Cell cell = next == null ? Cell.tombstone() : cellOf(next, millis);
      value = next;
      write =
          PaxosBucket.this.writing(key, cell, millis).expecting(expected, attempts++, keepsExpiry);
      return this;
    }

    /** Prepares a write that expects the given cell, or none if its value fails the condition. */
    Change prepareNextWrite(Cell cell) {
      V found = cell.isTombstone() ? null : access.decodeValue(cell.payload());
      write = null;
      if (!condition.test(found)) {
        return this;
      }
      long elapsed = access.runtime.settings.ticker().getAsLong() - startNanos;
      if (attempts > 1 && elapsed > access.runtime.settings.timeout().toNanos()) {
        throw new OverloadedException(
            access.runtime.settings.name(),
            RETRY_AFTER,
            "a write to %s had no effect, because other writes of its key came first %d times: retry later"
                .formatted(access.name(), attempts));
      }
      return writing(cell, function.apply(found));
    }

    boolean run() {
      for (ConditionalWrite next; (next = write) != null; ) {
        access.runtime.call(next);
        Cell conflict = next.conflict();
        if (conflict == null) {
          return true;
        }
        prepareNextWrite(conflict);
      }
      return false;
    }

    CompletableFuture<Boolean> runAsync() {
      ConditionalWrite next = write;
      if (next == null) {
        return CompletableFuture.completedFuture(false);
      }
      return (deadline == null
              ? access.runtime.begin(next)
              : deadline.<@Nullable Void>callAsync(() -> access.runtime.begin(next)))
          .thenCompose(done -> {
            Cell conflict = next.conflict();
            return conflict == null
                ? CompletableFuture.completedFuture(true)
                : prepareNextWrite(conflict).runAsync();
          });
    }
  }
}
