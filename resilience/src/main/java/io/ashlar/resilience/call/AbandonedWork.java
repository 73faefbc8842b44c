package io.ashlar.resilience.call;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks work that is still running in another thread after its caller has returned.
 *
 * <p>A time limiter inside a bulkhead returns when its limit expires, but the call may run on. The
 * bulkhead must keep its permit until then. So a guard that leaves work behind records it in the
 * caller's thread, and a guard with permits looks there when its call returns:
 *
 * <pre>{@code
 * long mark = AbandonedWork.mark();
 * try {
 *   return Calls.make(call);
 * } finally {
 *   if (AbandonedWork.isNone(mark)) release(); else AbandonedWork.after(mark, this::release);
 * }
 * }</pre>
 *
 * <p>While no such work exists anywhere, this costs two reads of a counter.
 */
public final class AbandonedWork {
  private static final AtomicInteger RUNNING = new AtomicInteger();
  private static final AtomicLong NUMBERS = new AtomicLong();
  private static final ThreadLocal<@Nullable AbandonedWork> LATEST = new ThreadLocal<>();

  private final long number = NUMBERS.incrementAndGet();
  private final CompletableFuture<?> end;

  /** Confined to the thread that has abandoned the work. */
  private @Nullable AbandonedWork earlier;

  private AbandonedWork(CompletableFuture<?> end, @Nullable AbandonedWork earlier) {
    this.end = end;
    this.earlier = earlier;
  }

  /** Records work that the current thread leaves behind; the future completes when it has ended. */
  public static void add(CompletableFuture<?> end) {
    if (end.isDone()) {
      return;
    }
    RUNNING.incrementAndGet();
    var unused = end.handle((nothing, failure) -> RUNNING.decrementAndGet());
    AbandonedWork latest = new AbandonedWork(end, LATEST.get());
    for (AbandonedWork each = latest; each != null; each = each.earlier) {
      each.earlier = running(each.earlier);
    }
    LATEST.set(latest);
  }

  /** Skips work that has ended. */
  private static @Nullable AbandonedWork running(@Nullable AbandonedWork latest) {
    AbandonedWork first = latest;
    while (first != null && first.end.isDone()) {
      first = first.earlier;
    }
    return first;
  }

  /**
   * Returns whether this thread has left no work behind since a mark, or all of it has ended.
   * Allocates nothing: a call that hangs forever in one thread must not cost the others anything.
   */
  public static boolean isNone(long mark) {
    return RUNNING.get() == 0 || !isRunningSince(mark);
  }

  private static boolean isRunningSince(long mark) {
    for (AbandonedWork each = LATEST.get();
        each != null && each.number > mark;
        each = each.earlier) {
      if (!each.end.isDone()) {
        return true;
      }
    }
    return false;
  }

  /** Returns a number that tells earlier work of this thread from later work. */
  public static long mark() {
    return RUNNING.get() == 0 ? 0 : NUMBERS.get();
  }

  /** Runs a task once all the work that this thread has abandoned since the mark has finished. */
  public static void after(long mark, Runnable task) {
    List<CompletableFuture<?>> open = new ArrayList<>();
    for (AbandonedWork each = LATEST.get();
        each != null && each.number > mark;
        each = each.earlier) {
      if (!each.end.isDone()) {
        open.add(each.end);
      }
    }
    if (open.isEmpty()) {
      task.run();
    } else {
      var unused =
          CompletableFuture.allOf(open.toArray(CompletableFuture[]::new))
              .handle((nothing, failure) -> {
                task.run();
                return true;
              });
    }
  }
}
