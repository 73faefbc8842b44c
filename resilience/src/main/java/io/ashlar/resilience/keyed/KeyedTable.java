package io.ashlar.resilience.keyed;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Token buckets for many keys in one array of longs that never grows.
 *
 * <h2>Full buckets need no space</h2>
 *
 * A bucket is stored as a single timestamp: the time at which it will be full again. Until then,
 * the key is <em>in debt</em> (see the limiter package's {@code Bucket}). A key whose debt lies in
 * the past has a full bucket, like a key that is absent. So a key needs space only while it is in
 * debt; nothing has to be removed, and nothing is lost when another key takes its place.
 *
 * <h2>A cell</h2>
 *
 * <pre>
 * bits  0-41  the end of the debt, in ticks, modulo 2^42
 * bits 42-63  tag: a part of the key's hash, never 0; the whole cell is 0 if it is free
 * </pre>
 *
 * <p>Tag and time are one word. So a charge is one compare-and-set, which fails if the cell has
 * gone to another key meanwhile. Two keys with the same set and tag share a bucket, one in
 * 2<sup>22</sup> times the number of sets, which makes their limit stricter, never laxer. Which
 * keys these are depends on a secret seed.
 *
 * <h2>A set</h2>
 *
 * A set has eight cells and fills one cache line. Seven cells hold one key each, and the last one
 * is an overflow bucket that all other keys of the set share. A key may be in any cell of its set.
 *
 * <ul>
 *   <li>A key that has a cell is charged without a lock.
 *   <li>A new key takes a free cell. Two callers might do so for one key at the same time, in
 *       different cells; so one caller at a time does this, and looks for the key again.
 *   <li>If all seven keys are in debt and the table is flooded, the new key takes the cell with the
 *       least debt.
 *   <li>Otherwise, and always in a strict table, no key is displaced: it would get a full bucket.
 *       New keys are charged to the last cell, which gives them one bucket together, so none of
 *       them exceeds its limit. A key that gets a cell of its own starts with the debt of the last
 *       one, because it may have taken permits from it.
 * </ul>
 *
 * <p>The last cell has a lock instead of a tag; only callers of new keys take it.
 *
 * <p>So a busy key keeps its cell during a flood of new keys. A key that arrives during the flood,
 * or whose debt runs out between two requests, shares a bucket in a strict table until a cell is
 * free.
 *
 * <h2>Timestamp wraparound</h2>
 *
 * Times are compared modulo 2<sup>42</sup>. {@link #latest} is a lower bound of the current time:
 * read after a cell, it ensures that the end of the cell is less than a debt and a step in the
 * future. The thread that moves it forward also clears idle cells, in as many sets as needed to see
 * all of them in a quarter of the cycle; so no cell grows so old that its time seems to lie in the
 * future again.
 *
 * <p><b>Concurrency.</b> All fields are changed by compare-and-set; the last cell of a set also by
 * the thread that holds its lock.
 */
final class KeyedTable {
  /** The cells of a set, including the last one. */
  static final int SET = 8;

  private static final int KEYS = SET - 1;
  private static final int TIME_BITS = 42;
  private static final long CYCLE = 1L << TIME_BITS;
  private static final long TIME_MASK = CYCLE - 1;
  private static final int TAG_BITS = Long.SIZE - TIME_BITS;

  /** In the last cell: a thread is adding a new key. */
  private static final long LOCKED = 1L << TIME_BITS;

  /** In the last cell: it was charged. */
  private static final long USED = 2L << TIME_BITS;

  private static final int SPINS = 64;

  /** The number of sets from which the load of the whole table is estimated. */
  private static final int SAMPLED_SETS = 64;

  /** The mean number of busy cells per set in a flood. At its capacity, a table has up to four. */
  private static final int FLOODED_CELLS = 5;

  private static final VarHandle CELLS = MethodHandles.arrayElementVarHandle(long[].class);
  private static final VarHandle LATEST;
  private static final VarHandle SWEPT;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      LATEST = lookup.findVarHandle(KeyedTable.class, "latest", long.class);
      SWEPT = lookup.findVarHandle(KeyedTable.class, "swept", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final long[] cells;
  private final int sets;

  /** Whether a new key displaces the key with the least debt, instead of using the last cell. */
  private final boolean evicts;

  /**
   * The most ticks of debt that any key may have had; never lowered. Kept small, because times
   * further in the future are taken for times long past.
   */
  private volatile long horizon;

  /** The most ticks by which {@link #latest} is late. */
  private final long step;

  /** In ticks, not reduced modulo the cycle. */
  private volatile long latest;

  /** The number of sets cleared so far; the next one is this modulo their number. */
  private volatile long swept;

  /** Requests of new keys that found their set full. */
  private final LongAdder crowded = new LongAdder();

  /**
   * Creates a table without debts.
   *
   * @param sets a power of two
   * @param tolerance the ticks of debt that a key may have, at most {@link #mostTolerance}; see
   *     {@link #expect}
   */
  KeyedTable(int sets, long tolerance, long nowTicks, boolean evicts) {
    this.evicts = evicts;
    this.cells = new long[sets * SET];
    this.sets = sets;
    this.horizon = tolerance;
    this.step = tolerance / 8 + 1;
    this.latest = nowTicks;
  }

  static long mostTolerance() {
    return CYCLE / 16;
  }

  /** Prepares for a higher debt, before any key may have it. One thread at a time. */
  void expect(long tolerance) {
    horizon = Math.max(horizon, tolerance);
  }

  /**
   * Shortens all debts to a lower tolerance. Requests must not do that themselves: to a request
   * with an older timestamp, a regular debt also seems to exceed the tolerance.
   *
   * @param clock returns ticks; read after each cell, so that it is not older than the cell
   */
  void capDebts(long tolerance, LongSupplier clock) {
    for (int index = 0; index < cells.length; index++) {
      while (!tryCapDebt(index, tolerance, clock)) {
        Thread.onSpinWait();
      }
    }
  }

  private boolean tryCapDebt(int index, long tolerance, LongSupplier clock) {
    long content = cell(index);
    if (content == 0) {
      return true;
    }
    long now = advance(clock.getAsLong());
    if (debt(content, now) <= tolerance) {
      return true;
    }
    long unlocked = index % SET == KEYS ? content & ~LOCKED : content;
    long capped = (unlocked & ~TIME_MASK) | ((now + tolerance) & TIME_MASK);
    return CELLS.compareAndSet(cells, index, unlocked, capped);
  }

  /**
   * Charges a key.
   *
   * @param tolerance the ticks of debt that it may have, at most as many as {@linkplain #expect
   *     expected}
   * @return 0 if it was charged, otherwise the ticks to wait
   */
  long request(long hash, long cost, long tolerance, long nowTicks) {
    int base = base(hash);
    long tag = tag(hash);
    while (true) {
      int index = find(base, tag);
      if (index < 0) {
        return claim(base, tag, cost, tolerance, nowTicks);
      }
      long cell = cell(index);
      long now = advance(nowTicks);
      if ((cell & ~TIME_MASK) != tag) {
        continue;
      }
      long end = debt(cell, now) + cost;
      if (end > tolerance) {
        if (cell(index) != cell) {
          continue; // perhaps it was a cycle old, and was cleared when the time moved on
        }
        return end - tolerance;
      }
      if (CELLS.compareAndSet(cells, index, cell, tag | ((now + end) & TIME_MASK))) {
        return 0;
      }
    }
  }

  /**
   * Reduces the debt of a key. Debts of a set's last cell stay: other keys depend on it, and it is
   * unknown which key made them.
   */
  void refund(long hash, long cost, long nowTicks) {
    int base = base(hash);
    long tag = tag(hash);
    for (int index = find(base, tag); index >= 0; index = find(base, tag)) {
      long cell = cell(index);
      long now = advance(nowTicks);
      long end = now + Math.max(debt(cell, now) - cost, 0);
      if ((cell & ~TIME_MASK) == tag
          && CELLS.compareAndSet(cells, index, cell, tag | (end & TIME_MASK))) {
        return;
      }
    }
  }

  /** Returns what {@link #request} would return. */
  long estimate(long hash, long cost, long tolerance, long nowTicks) {
    advance(nowTicks); // clears cells that are a cycle old before they are read
    int base = base(hash);
    long tag = tag(hash);
    int index = find(base, tag);
    long own = index < 0 ? 0 : cell(index);
    // If the cell has gone to another key meanwhile, it was idle: this key is a new one then.
    long content = own;
    if ((own & ~TIME_MASK) != tag) {
      long shared = cell(base + KEYS);
      content = shared == 0 || forgives(base, nowTicks) ? 0 : shared;
    }
    long end = debt(content, notBeforeLatest(nowTicks)) + cost;
    return end > tolerance ? end - tolerance : 0;
  }

  private int base(long hash) {
    return (int) (hash & (sets - 1)) * SET;
  }

  /** The upper bits of the hash, in their place; never 0. */
  private static long tag(long hash) {
    long tag = hash & ~TIME_MASK;
    return tag == 0 ? LOCKED : tag;
  }

  private long cell(int index) {
    return (long) CELLS.getVolatile(cells, index);
  }

  private int find(int base, long tag) {
    for (int i = base; i < base + KEYS; i++) {
      if ((cell(i) & ~TIME_MASK) == tag) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the ticks of debt of a cell; 0 if it is free or idle. */
  private long debt(long cell, long now) {
    long ahead = (cell - now) & TIME_MASK;
    return cell != 0 && ahead <= horizon + step ? ahead : 0;
  }

  private long notBeforeLatest(long nowTicks) {
    long then = latest;
    return nowTicks - then < 0 ? then : nowTicks;
  }

  /** Finds a cell for a new key, or charges the last one. */
  private long claim(int base, long tag, long cost, long tolerance, long nowTicks) {
    advance(nowTicks); // before the lock, which keeps an old last cell from being cleared
    long shared = lock(base + KEYS);
    long left = shared;
    try {
      while (true) {
        int index = findOrIdle(base, tag, nowTicks);
        boolean isFull = index < 0;
        boolean forgives =
            (isFull || debt(shared, advance(nowTicks)) > 0) && forgives(base, nowTicks);
        if (isFull && forgives) {
          index = leastDebt(base, advance(nowTicks));
        }
        long content = index < 0 ? 0 : cell(index);
        long now = advance(nowTicks);
        boolean own = (content & ~TIME_MASK) == tag;
        if (!isFull && !own && debt(content, now) > 0) {
          continue; // the key of the idle cell has returned
        }
        if (isFull) {
          crowded.increment();
        }
        long inherited = forgives ? 0 : shared;
        long end = debt(own ? content : inherited, now) + cost;
        if (end > tolerance) {
          return end - tolerance;
        }
        long time = (now + end) & TIME_MASK;
        if (index < 0) {
          left = USED | time;
          return 0;
        }
        if (CELLS.compareAndSet(cells, index, content, tag | time)) {
          return 0;
        }
      }
    } finally {
      CELLS.setVolatile(cells, base + KEYS, left);
    }
  }

  /**
   * Returns whether a new key starts without debt, at the expense of another one. Some sets are
   * full by chance well below the capacity, and their keys would reset each other forever. So the
   * neighboring sets must be above the capacity, too.
   */
  private boolean forgives(int base, long nowTicks) {
    if (!evicts) {
      return false;
    }
    long now = notBeforeLatest(nowTicks);
    int busy = 0;
    for (int i = 0; i < SAMPLED_SETS * SET; i++) {
      if (i % SET != KEYS && debt(cell((base + i) & (cells.length - 1)), now) > 0) {
        busy++;
      }
    }
    return busy >= SAMPLED_SETS * FLOODED_CELLS;
  }

  private int leastDebt(int base, long now) {
    int least = base;
    for (int i = base + 1; i < base + KEYS; i++) {
      least = debt(cell(i), now) < debt(cell(least), now) ? i : least;
    }
    return least;
  }

  /** Returns the cell of the key, or an idle one, or -1. */
  private int findOrIdle(int base, long tag, long nowTicks) {
    int index = find(base, tag);
    for (int i = base; i < base + KEYS && index < 0; i++) {
      long content = cell(i);
      if (debt(content, advance(nowTicks)) == 0) {
        index = i;
      }
    }
    return index;
  }

  /** Returns the content before locking; it or another content must be written back. */
  private long lock(int index) {
    for (int spins = 0; ; spins++) {
      long content = cell(index);
      if ((content & LOCKED) == 0 && CELLS.compareAndSet(cells, index, content, content | LOCKED)) {
        return content;
      }
      if (spins < SPINS) {
        Thread.onSpinWait();
      } else {
        LockSupport.parkNanos(1_000); // the thread with the lock is not running
      }
    }
  }

  /** Returns the time, at least {@link #latest}, and moves that forward. */
  private long advance(long nowTicks) {
    while (true) {
      long then = latest;
      long elapsed = nowTicks - then;
      if (elapsed < step) {
        return elapsed < 0 ? then : nowTicks;
      }
      sweep(elapsed, nowTicks);
      if (LATEST.compareAndSet(this, then, nowTicks)) {
        return nowTicks;
      }
    }
  }

  /**
   * Clears idle cells, in as many sets as the elapsed time requires. A cell ends at most a debt and
   * a step after a {@link #latest} that is read after it. So the recent ends of all cells are
   * distinct from those of a cycle before, and if even the latest possible end has passed, all
   * cells are idle.
   */
  private void sweep(long elapsed, long nowTicks) {
    long share = elapsed >= CYCLE / 4 ? sets : elapsed * sets / (CYCLE / 4) + 1;
    long first = (long) SWEPT.getAndAdd(this, share);
    for (long i = 0; i < share; i++) {
      int base = (int) ((first + i) & (sets - 1)) * SET;
      for (int index = base; index < base + SET; index++) {
        long content = cell(index);
        long then = latest;
        boolean idle = nowTicks - then > horizon + step || debt(content, then) == 0;
        boolean busy = index == base + KEYS && (content & LOCKED) != 0;
        if (content != 0 && idle && !busy) {
          CELLS.compareAndSet(cells, index, content, 0L);
        }
      }
    }
  }

  /** Returns the number of requests that found their set full. */
  long crowded() {
    return crowded.sum();
  }

  /** Passes the debt of each cell to a consumer. */
  void forEachDebt(long nowTicks, DebtConsumer consumer) {
    advance(nowTicks);
    for (int index = 0; index < cells.length; index++) {
      long content = cell(index);
      long now = notBeforeLatest(nowTicks);
      long debt = index % SET == KEYS ? 0 : debt(content, now);
      if (debt > 0) {
        consumer.accept(fingerprint(index / SET, content & ~TIME_MASK), debt);
      }
    }
  }

  /** Accepts the debt of a key. */
  @FunctionalInterface
  interface DebtConsumer {
    void accept(long fingerprint, long debtTicks);
  }

  /** Returns the set and the tag of a hash. */
  long fingerprint(long hash) {
    return fingerprint((int) (hash & (sets - 1)), tag(hash));
  }

  private static long fingerprint(int set, long tag) {
    return ((long) set << TAG_BITS) | (tag >>> TIME_BITS);
  }

  /** Returns the size of the cells. */
  int bytes() {
    return cells.length * Long.BYTES;
  }

  /** Returns a violated invariant, or null. For tests. */
  @Nullable String fault() {
    for (int base = 0; base < cells.length; base += SET) {
      for (int i = base; i < base + KEYS; i++) {
        for (int j = i + 1; j < base + KEYS; j++) {
          if (cell(i) != 0 && (cell(i) & ~TIME_MASK) == (cell(j) & ~TIME_MASK)) {
            return "cells " + i + " and " + j + " have one tag";
          }
        }
      }
      if ((cell(base + KEYS) & LOCKED) != 0) {
        return "set " + base / SET + " is locked";
      }
    }
    return null;
  }
}
