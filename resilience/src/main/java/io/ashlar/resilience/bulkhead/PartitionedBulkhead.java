package io.ashlar.resilience.bulkhead;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.call.PermitGuard;
import io.ashlar.resilience.call.Permits;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A bulkhead whose permits are divided among partitions, for example tenants or kinds of requests.
 *
 * <pre>{@code
 * PartitionedBulkhead bulkhead =
 *     PartitionedBulkhead.builder(100).partition("live", 3).partition("batch", 1).build();
 * Guard live = bulkhead.forPartition("live");
 * int left = live.call(() -> stock.query(item));
 * }</pre>
 *
 * <p><b>Shares.</b> Each partition has a share of the limit in proportion to its weight, rounded so
 * that the shares add up (largest remainders). With a low limit, the share of a small partition may
 * be 0; it then depends on loans.
 *
 * <p><b>Loans.</b> A partition that uses less than its share gets a permit if one is free. A
 * partition that uses its whole share may borrow, as long as enough permits stay free for the
 * others: their unused shares, except for the {@linkplain PartitionedBulkheadBuilder#lendable
 * lendable} part. A partition that becomes busy again finds its share immediately if nothing is
 * lendable, and otherwise when the calls of borrowers end.
 *
 * <p>Callers never wait. Thread-safe. Nested calls take one permit each.
 */
public final class PartitionedBulkhead {
  private final String name;
  private final double lendable;
  private final Map<String, Partition> partitions = new LinkedHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock, like the fields of the partitions.
  private int limit;
  private int inFlight;

  /** The unused parts of all shares. */
  private int unused;

  private static final class Partition {
    private final int weight;
    private int share;
    private int inFlight;

    Partition(int weight) {
      this.weight = weight;
    }

    private int unused() {
      return Math.max(0, share - inFlight);
    }
  }

  PartitionedBulkhead(String name, int limit, double lendable, Map<String, Integer> weights) {
    this.name = name;
    this.lendable = lendable;
    weights.forEach((partition, weight) -> partitions.put(partition, new Partition(weight)));
    divide(limit);
  }

  /**
   * {@return a builder without partitions}
   *
   * @param limit the number of permits of all partitions, at least 1
   * @throws IllegalArgumentException if the limit is below 1
   */
  public static PartitionedBulkheadBuilder builder(int limit) {
    return new PartitionedBulkheadBuilder(Permits.checkLimit(limit));
  }

  /** Divides the permits. Called by the constructor or with the lock. */
  private void divide(int newLimit) {
    long weights = 0;
    for (Partition partition : partitions.values()) {
      weights += partition.weight;
    }
    int left = newLimit;
    for (Partition partition : partitions.values()) {
      partition.share = (int) ((long) newLimit * partition.weight / weights);
      left -= partition.share;
    }
    while (left > 0) {
      neediest(newLimit, weights).share++;
      left--;
    }
    limit = newLimit;
    unused = 0;
    for (Partition partition : partitions.values()) {
      unused += partition.unused();
    }
  }

  /** Returns the first partition whose share is furthest below its exact part. */
  private Partition neediest(int newLimit, long weights) {
    Partition neediest = null;
    long most = Long.MIN_VALUE;
    for (Partition partition : partitions.values()) {
      long lacking = (long) newLimit * partition.weight - partition.share * weights;
      if (neediest == null || lacking > most) {
        neediest = partition;
        most = lacking;
      }
    }
    return Objects.requireNonNull(neediest, "there is at least one partition");
  }

  /** {@return the name given to the builder} */
  public String name() {
    return name;
  }

  /** {@return the number of permits of all partitions, at least 1} */
  public int limit() {
    lock.lock();
    try {
      return limit;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the number of running calls of all partitions.
   *
   * @return not negative; above the limit only after it was lowered
   */
  public int inFlight() {
    lock.lock();
    try {
      return inFlight;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the number of running calls of a partition.
   *
   * @param partition its name
   * @return not negative; above the share if permits are borrowed
   * @throws IllegalArgumentException if there is no such partition
   */
  public int inFlight(String partition) {
    Partition known = known(partition);
    lock.lock();
    try {
      return known.inFlight;
    } finally {
      lock.unlock();
    }
  }

  /**
   * {@return the number of permits that belong to a partition, from 0 to the limit}
   *
   * @param partition its name
   * @throws IllegalArgumentException if there is no such partition
   */
  public int share(String partition) {
    Partition known = known(partition);
    lock.lock();
    try {
      return known.share;
    } finally {
      lock.unlock();
    }
  }

  private Partition known(String partition) {
    Objects.requireNonNull(partition, "partition");
    Partition known = partitions.get(partition);
    if (known == null) {
      throw new IllegalArgumentException(
          "partition=" + partition + ", must be one of " + partitions.keySet());
    }
    return known;
  }

  /**
   * Takes a permit if the partition can have one.
   *
   * @param partition its name
   * @return whether a permit was taken; it must be returned by {@link #release}, once
   * @throws IllegalArgumentException if there is no such partition
   */
  public boolean tryAcquire(String partition) {
    return take(known(partition));
  }

  private boolean take(Partition partition) {
    lock.lock();
    try {
      boolean own = partition.unused() > 0;
      int kept = own ? 0 : unused - (int) (unused * lendable);
      if (inFlight + kept >= limit) {
        return false;
      }
      partition.inFlight++;
      inFlight++;
      unused -= own ? 1 : 0;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a permit.
   *
   * @param partition the name of the partition that took it
   * @throws IllegalArgumentException if there is no such partition
   * @throws IllegalStateException if no call of the partition is running, because a permit was
   *     returned twice
   */
  public void release(String partition) {
    Partition known = known(partition);
    lock.lock();
    try {
      if (known.inFlight == 0) {
        throw new IllegalStateException(
            "bulkhead " + name + ", partition " + partition + ": released more than acquired");
      }
      int before = known.unused();
      known.inFlight--;
      inFlight--;
      unused += known.unused() - before;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Changes the number of permits and divides them again. Running calls are not affected.
   *
   * @param limit at least 1
   * @throws IllegalArgumentException if it is below 1
   */
  public void setLimit(int limit) {
    Permits.checkLimit(limit);
    lock.lock();
    try {
      divide(limit);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the guard of a partition.
   *
   * @param partition its name
   * @return a guard that rejects calls with a {@link BulkheadFullException} if the partition can
   *     have no permit
   * @throws IllegalArgumentException if there is no such partition
   */
  public Guard forPartition(String partition) {
    known(partition);
    return new PermitGuard() {
      @Override
      protected void acquire() {
        if (!tryAcquire(partition)) {
          throw new BulkheadFullException(name + "/" + partition, share(partition));
        }
      }

      @Override
      protected void release() {
        PartitionedBulkhead.this.release(partition);
      }

      @Override
      public String toString() {
        return PartitionedBulkhead.this + ".forPartition(" + partition + ")";
      }
    };
  }

  @Override
  public String toString() {
    lock.lock();
    try {
      StringBuilder text = new StringBuilder("PartitionedBulkhead[name=" + name);
      text.append(", limit=").append(limit);
      partitions.forEach((partition, state) ->
          text.append(", ")
              .append(partition)
              .append('=')
              .append(state.inFlight)
              .append('/')
              .append(state.share));
      return text.append(']').toString();
    } finally {
      lock.unlock();
    }
  }
}
