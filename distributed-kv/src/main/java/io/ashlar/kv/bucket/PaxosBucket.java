package io.ashlar.kv.bucket;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.coordinator.CompoundCall;
import io.ashlar.kv.coordinator.ConditionalWrite;
import io.ashlar.kv.coordinator.TimeToLive;
import io.ashlar.kv.coordinator.Update;
import io.ashlar.kv.coordinator.Updater;
import io.ashlar.kv.version.Cell;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A bucket whose writes are decided by Paxos, so that they can have conditions. Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class PaxosBucket<K, V> extends QuorumBucket<K, V> implements ConditionalBucket<K, V> {
  private static final Duration RETRY_AFTER = Duration.ofMillis(10);

  private final Updater updater;

  public PaxosBucket(BucketAccess<K, V> access, @Nullable Duration timeToLive) {
    super(access, MAJORITY, MAJORITY, timeToLive);
    updater =
        new Updater(access.runtime.coordinator(), access.binding, TimeToLive.millisOf(timeToLive));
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
  public @Nullable V getAndRenew(K key, Duration duration) {
    byte[] encoded = access.key(key);
    long millis = TimeToLive.millisOf(checked(duration));
    long startNanos = access.runtime.settings.ticker().getAsLong();
    try (CompoundCall call = access.runtime.beginCompound()) {
      Cell found = access.runtime.read(() -> call.step(access.read(encoded, MAJORITY))).whole();
      for (int attempts = 0; !found.isTombstone(); attempts++) {
        V value = valueOf(found);
        requireTimeLeft(startNanos, attempts);
        ConditionalWrite write =
            writing(encoded, copyOf(found, millis), millis)
                .keepingType()
                .expecting(found, attempts, /* keepsExpiry= */ false);
        access.runtime.call(call.step(write));
        Cell conflict = write.conflict();
        if (conflict == null) {
          return value;
        }
        found = conflict;
      }
      return null;
    }
  }

  /** Returns a cell like {@link #cellOf}, with the bytes and the type of a stored one. */
  private static Cell copyOf(Cell stored, long timeToLiveMillis) {
    return Cell.value(stored.copyValue(), timeToLiveMillis > 0 ? 0 : Cell.NEVER)
        .stamp(/* counter= */ 0, /* writer= */ 0, stored.payload().readByte());
  }

  /** Ends a call that has kept losing to other writes for a whole timeout. */
  private void requireTimeLeft(long startNanos, int attempts) {
    long elapsed = access.runtime.settings.ticker().getAsLong() - startNanos;
    if (attempts > 1 && elapsed > access.runtime.settings.timeout().toNanos()) {
      throw new OverloadedException(
          access.runtime.settings.name(),
          RETRY_AFTER,
          "a write to %s had no effect, because other writes of its key came first %d times: retry later"
              .formatted(access.name(), attempts));
    }
  }

  @Override
  public @Nullable V update(K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
    UpdateFunction applied = new UpdateFunction(function);
    Throwable thrown = access.runtime.update(updater.newUpdate(access.key(key), applied));
    if (thrown != null) {
      PaxosBucket.<RuntimeException>rethrow(thrown);
    }
    return applied.result;
  }

  /** Throws what a function has thrown, even a checked exception that it did not declare. */
  @SuppressWarnings("unchecked")
  private static <X extends Throwable> void rethrow(Throwable thrown) throws X {
    throw (X) thrown;
  }

  @Override
  public CompletableFuture<@Nullable V> updateAsync(
      K key, Function<? super @Nullable V, ? extends @Nullable V> function) {
    UpdateFunction applied;
    Update update;
    try {
      applied = new UpdateFunction(function);
      update = updater.newUpdate(access.key(key), applied);
    } catch (Throwable e) { // A codec runs the application's code.
      return CompletableFuture.failedFuture(new CompletionException(e));
    }
    CompletableFuture<@Nullable V> result =
        access
            .runtime
            .begin(update)
            .<@Nullable V>thenApply(thrown -> {
              if (thrown != null) {
                throw new CompletionException(thrown);
              }
              return applied.result;
            });
    CompletableFuture<?> _ = result.whenComplete((value, failure) -> update.cancel());
    return result;
  }

  /**
   * Applies the function of an update to cells. Each run decodes its own argument, so a function
   * that changes it cannot change the result of another update.
   */
  private final class UpdateFunction implements UnaryOperator<Cell> {
    private final Function<? super @Nullable V, ? extends @Nullable V> function;

    /**
     * The result of the last run. It needs no lock, because the runs and the end of the update are
     * handed from thread to thread through the event loop.
     */
    private @Nullable V result;

    UpdateFunction(Function<? super @Nullable V, ? extends @Nullable V> function) {
      this.function = Objects.requireNonNull(function, "function");
    }

    @Override
    public Cell apply(Cell found) {
      V next = function.apply(valueOf(found));
      if (next != null) {
        access.overwrites.requireReplaceable(found);
      }
      Cell cell = next == null ? Cell.tombstone() : cellOf(next, TimeToLive.millisOf(timeToLive));
      result = next;
      return cell;
    }
  }

  private @Nullable V valueOf(Cell cell) {
    return cell.isTombstone() ? null : access.decodeValue(cell.payload());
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
    return new Change(key, Objects::isNull, requireValue(value), duration)
        .expecting(Cell.tombstone());
  }

  private Change replacing(K key, V expected, @Nullable V value, @Nullable Duration duration) {
    Cell guess = cellOf(Objects.requireNonNull(expected, "expected"), TimeToLive.UNSTATED);
    // The proposer compares bytes, but equal values can have different bytes. After a conflict, we
    // therefore decode the stored value and compare it here. We also encode it again, so that a
    // value written with an older version of the type matches even if its class does not override
    // equals.
    Predicate<@Nullable V> matches =
        found ->
            Objects.deepEquals(found, expected)
                || (found != null && Arrays.equals(access.values.encode(found), guess.copyValue()));
    return new Change(key, matches, value, duration).expecting(guess);
  }

  /**
   * A conditional write, which is repeated until it succeeds or the key's value fails the
   * condition. It is repeated only after a conflict, which proves that the previous attempt had no
   * effect. Used by one thread at a time.
   */
  private final class Change {
    private final byte[] key;
    private final Predicate<@Nullable V> condition;
    private final Cell cell;
    private final long timeToLiveMillis;
    private final @Nullable Deadline deadline = Deadline.current();
    private final long startNanos = access.runtime.settings.ticker().getAsLong();
    private int attempts;

    /** The next write, or null if the condition has failed. */
    private @Nullable ConditionalWrite write;

    /** Creates the write of a value, or a deletion if the value is null. */
    Change(
        K key, Predicate<@Nullable V> condition, @Nullable V value, @Nullable Duration duration) {
      this.key = access.key(key);
      this.condition = condition;
      this.timeToLiveMillis = TimeToLive.millisOf(duration);
      this.cell = value == null ? Cell.tombstone() : cellOf(value, timeToLiveMillis);
    }

    /** Prepares a write that expects the given cell. */
    Change expecting(Cell expected) {
      write =
          writing(key, cell, timeToLiveMillis)
              .expecting(expected, attempts++, /* keepsExpiry= */ false);
      return this;
    }

    /** Prepares the write after a conflict, or none if the cell's value fails the condition. */
    private void prepareNextWrite(Cell found) {
      write = null;
      if (!condition.test(valueOf(found))) {
        return;
      }
      if (!cell.isTombstone()) {
        access.overwrites.requireReplaceable(found);
      }
      requireTimeLeft(startNanos, attempts);
      expecting(found);
    }

    boolean run() {
      try (CompoundCall call = access.runtime.beginCompound()) {
        for (ConditionalWrite next; (next = write) != null; ) {
          access.runtime.call(call.step(next));
          Cell conflict = next.conflict();
          if (conflict == null) {
            return true;
          }
          prepareNextWrite(conflict);
        }
        return false;
      }
    }

    CompletableFuture<Boolean> runAsync() {
      CompoundCall call = access.runtime.beginCompound();
      return continueAsync(call).whenComplete((isWritten, failure) -> call.close());
    }

    private CompletableFuture<Boolean> continueAsync(CompoundCall call) {
      if (write == null) {
        return CompletableFuture.completedFuture(false);
      }
      ConditionalWrite next = call.step(write);
      return (deadline == null
              ? access.runtime.begin(next)
              : deadline.<@Nullable Void>callAsync(() -> access.runtime.begin(next)))
          .thenCompose(done -> {
            Cell conflict = next.conflict();
            if (conflict == null) {
              return CompletableFuture.completedFuture(true);
            }
            prepareNextWrite(conflict);
            return continueAsync(call);
          });
    }
  }
}
