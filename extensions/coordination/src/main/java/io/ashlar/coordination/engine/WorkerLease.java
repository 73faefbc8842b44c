package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationException;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.IdUnavailableException;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The lease of a worker number, as a range of timestamps.
 *
 * <p>The register of each number has an owner and a <i>limit</i>: the highest timestamp that the
 * owner may use. Renewing raises the limit. Another generator takes the number over by a
 * compare-and-set, and uses only timestamps above the old limit. So the ranges of successive owners
 * are disjoint, and a former owner that wakes up from a pause can still use the rest of its range.
 * Clocks decide only when a takeover is attempted, never whether it is safe.
 *
 * <p>Thread-safe.
 */
final class WorkerLease {
  private static final String OWNER = "owner";
  private static final String LIMIT = "limit";
  private static final String EPOCH = "epoch";

  private final Registers registers;
  private final String prefix;
  private final IdOptions options;
  private final long leaseMillis;

  /**
   * Orders the requests. It is fair, so that new callers cannot prolong the wait of earlier ones.
   */
  private final ReentrantLock requestLock = new ReentrantLock(true);

  /** Written under {@link #requestLock}. */
  private volatile Range range = Range.NONE;

  /** Guarded by {@link #requestLock}. */
  private boolean isReleased;

  /**
   * Identifies the claim that {@link #range} belongs to. Each claim has a new owner, because one
   * whose response was lost must not be extended with the floor of an earlier claim. Guarded by
   * {@link #requestLock}.
   */
  private String owner = UUID.randomUUID().toString();

  /** The failure of the last renewal, or null. Written under {@link #requestLock}. */
  private volatile @Nullable CoordinationException failure;

  /** The permitted timestamps: above the floor and up to the limit, in Unix milliseconds. */
  record Range(int worker, long floor, long limit) {
    static final Range NONE = new Range(-1, Long.MIN_VALUE, Long.MIN_VALUE);
  }

  private record Stored(long revision, String owner, long limit) {}

  WorkerLease(Registers registers, String prefix, IdOptions options, Duration timeToLive) {
    this.registers = registers;
    this.prefix = prefix;
    this.options = options;
    this.leaseMillis = timeToLive.toMillis();
  }

  Range range() {
    return range;
  }

  /** Requires all generators to use one epoch, or two different times could yield the same id. */
  void checkEpoch() {
    String ownEpoch = options.epoch().toString();
    Versioned entry = registers.get(prefix + EPOCH);
    if (entry == null
        && !registers.compareAndSet(
            prefix + EPOCH, 0, TextFormat.encode(Map.of(EPOCH, ownEpoch)))) {
      entry = registers.get(prefix + EPOCH);
    }
    String stored =
        entry == null ? ownEpoch : TextFormat.field(TextFormat.decode(entry.value()), EPOCH);
    if (!stored.equals(ownEpoch)) {
      throw new IllegalArgumentException(
          "epoch=" + ownEpoch + ", but the ids of " + prefix + " have the epoch " + stored);
    }
  }

  /**
   * Extends the range, or takes another number if this one was taken over. Callers that have waited
   * for another renewal share its outcome, instead of each making its own requests.
   */
  void renew() {
    CoordinationException known = failure;
    Range before = range;
    try {
      if (!requestLock.tryLock(Waits.withinDeadline(Long.MAX_VALUE), TimeUnit.NANOSECONDS)) {
        throw new DeadlineExceededException(prefix);
      }
    } catch (InterruptedException e) {
      throw Waits.interrupted("lease a worker id", e);
    }
    try {
      CoordinationException latest = failure;
      if (latest != null && !latest.equals(known)) {
        throw latest;
      }
      if (range.equals(before)) {
        extendOrClaim();
      }
    } finally {
      requestLock.unlock();
    }
  }

  private void extendOrClaim() {
    try {
      if (!isReleased && (range.worker < 0 || !extend())) {
        claim();
      }
      failure = null;
    } catch (BackendUnavailableException | UnknownUpdateOutcomeException e) {
      failure = e;
      throw e;
    }
  }

  private boolean extend() {
    // A write also fails if an earlier one of this lease, whose response was lost, arrives late.
    for (Stored stored = read(range.worker);
        stored.owner.equals(owner);
        stored = read(range.worker)) {
      long limit = Math.max(range.limit, options.clock().millis() + leaseMillis);
      if (write(range.worker, stored, owner, limit)) {
        range = new Range(range.worker, range.floor, limit);
        return true;
      }
    }
    return false;
  }

  /**
   * Claims a free worker number. The search starts at a random number, so that generators that
   * start together do not compete.
   */
  private void claim() {
    int count = options.maxWorker() - options.minWorker() + 1;
    int start = ThreadLocalRandom.current().nextInt(count);
    for (int i = 0; i < count; i++) {
      int worker = options.minWorker() + (start + i) % count;
      Stored stored = read(worker);
      String claimant = UUID.randomUUID().toString();
      long now = options.clock().millis();
      if (stored.limit <= now && write(worker, stored, claimant, now + leaseMillis)) {
        owner = claimant;
        range = new Range(worker, stored.limit, now + leaseMillis);
        return;
      }
    }
    throw new IdUnavailableException(
        "all %d worker numbers of %s are leased beyond %s: share one generator in each process, and check the clocks"
            .formatted(count, prefix, options.clock().instant()));
  }

  /** Lowers the limit to the last timestamp that was used, so that the number is free now. */
  void release(long lastUsed) {
    requestLock.lock();
    try {
      isReleased = true;
      Stored stored = read(range.worker);
      if (stored.owner.equals(owner)) {
        write(range.worker, stored, owner, Math.max(lastUsed, range.floor));
      }
    } finally {
      requestLock.unlock();
    }
  }

  private Stored read(int worker) {
    Versioned entry = registers.get(prefix + worker);
    if (entry == null) {
      return new Stored(0, "", 0);
    }
    Map<String, String> fields = TextFormat.decode(entry.value());
    return new Stored(
        entry.revision(),
        TextFormat.field(fields, OWNER),
        Long.parseLong(TextFormat.field(fields, LIMIT)));
  }

  private boolean write(int worker, Stored expected, String writer, long limit) {
    return registers.compareAndSet(
        prefix + worker,
        expected.revision,
        TextFormat.encode(Map.of(OWNER, writer, LIMIT, Long.toString(limit))));
  }
}
