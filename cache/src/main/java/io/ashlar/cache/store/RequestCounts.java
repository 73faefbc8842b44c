package io.ashlar.cache.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Exact counts of hits, misses and puts that take no lock. They avoid contention between threads.
 *
 * <p>An atomic increment costs about as much as a whole hit. A plain one is nearly free, but
 * concurrent increments get lost. So each thread has a cell of its own, which it finds by its
 * thread id. If the cell's owner is the current thread, a plain increment suffices. The cell of a
 * terminated thread is taken over, counts included, by the next thread that maps to it (termination
 * makes the last writes of the previous owner visible). A cell does not keep its owner from being
 * garbage-collected. A thread whose cell belongs to another live thread uses a shared adder
 * instead.
 */
public final class RequestCounts {
  private static final int CELL_COUNT =
      Integer.highestOneBit(Math.clamp(4L * Runtime.getRuntime().availableProcessors(), 4, 64));

  private static final VarHandle CELLS = MethodHandles.arrayElementVarHandle(Cell[].class);
  private static final VarHandle SHARED;
  private static final VarHandle HITS;
  private static final VarHandle MISSES;
  private static final VarHandle PUTS;

  static {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      SHARED = lookup.findVarHandle(RequestCounts.class, "shared", Shared.class);
      HITS = lookup.findVarHandle(Cell.class, "hits", long.class);
      MISSES = lookup.findVarHandle(Cell.class, "misses", long.class);
      PUTS = lookup.findVarHandle(Cell.class, "puts", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /**
   * A cell written only by its owner. It is as large as two cache lines, which keeps other cells at
   * a distance.
   */
  @SuppressWarnings("unused")
  private static final class Cell extends WeakReference<Thread> {
    long hits;
    long misses;
    long puts;
    long pad1;
    long pad2;
    long pad3;
    long pad4;
    long pad5;
    long pad6;
    long pad7;
    long pad8;
    long pad9;
    long pad10;
    long pad11;

    Cell(Thread owner, long hits, long misses, long puts) {
      super(owner);
      this.hits = hits;
      this.misses = misses;
      this.puts = puts;
    }
  }

  /** The counts of all threads without a cell. */
  private static final class Shared {
    final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder puts = new LongAdder();
  }

  private final @Nullable Cell[] cells = new Cell[CELL_COUNT];

  /** Created when the first thread finds its cell taken. */
  private volatile @Nullable Shared shared;

  public void hit() {
    addHits(1);
  }

  public void addHits(int count) {
    Cell cell = findOrClaimCell();
    if (cell == null) {
      shared().hits.add(count);
    } else {
      HITS.setOpaque(cell, cell.hits + count);
    }
  }

  public void miss() {
    Cell cell = findOrClaimCell();
    if (cell == null) {
      shared().misses.increment();
    } else {
      MISSES.setOpaque(cell, cell.misses + 1);
    }
  }

  /** Counts a put that an adapter has made within a stored value. The store counts all others. */
  public void putInPlace() {
    Cell cell = findOrClaimCell();
    if (cell == null) {
      shared().puts.increment();
    } else {
      PUTS.setOpaque(cell, cell.puts + 1);
    }
  }

  public long hits() {
    return sum(HITS, counts -> counts.hits);
  }

  public long misses() {
    return sum(MISSES, counts -> counts.misses);
  }

  public long putsInPlace() {
    return sum(PUTS, counts -> counts.puts);
  }

  private long sum(VarHandle ofCell, Function<Shared, LongAdder> ofShared) {
    Shared sharedCounts = shared;
    long sum = sharedCounts == null ? 0 : ofShared.apply(sharedCounts).sum();
    for (int i = 0; i < CELL_COUNT; i++) {
      Cell cell = cell(i);
      sum += cell == null ? 0 : (long) ofCell.getOpaque(cell);
    }
    return sum;
  }

  private Shared shared() {
    Shared current = shared;
    if (current == null) {
      Shared created = new Shared();
      current = (Shared) SHARED.compareAndExchange(this, (Object) null, created);
      current = current == null ? created : current;
    }
    return current;
  }

  @SuppressWarnings("ThreadIdUsage") // only selects the cell; the owner is compared by identity
  private @Nullable Cell findOrClaimCell() {
    Thread thread = Thread.currentThread();
    int index = (int) thread.threadId() & CELL_COUNT - 1;
    Cell cell = cell(index);
    return cell != null && cell.refersTo(thread) ? cell : tryClaim(index, thread);
  }

  /** Claims the cell for a thread; returns null if another thread owns it. */
  private @Nullable Cell tryClaim(int index, Thread thread) {
    Cell cell = cell(index);
    Cell claimed;
    if (cell == null) {
      claimed = new Cell(thread, 0, 0, 0);
    } else if (hasEnded(cell.get())) {
      claimed = new Cell(thread, cell.hits, cell.misses, cell.puts);
    } else {
      return null;
    }
    return CELLS.compareAndSet(cells, index, cell, claimed) ? claimed : null;
  }

  private static boolean hasEnded(@Nullable Thread owner) {
    return owner == null || !owner.isAlive();
  }

  private @Nullable Cell cell(int index) {
    return (Cell) CELLS.getAcquire(cells, index);
  }
}
