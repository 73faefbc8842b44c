package io.ashlar.loadbalancer.proxy.transport;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The memory for everything that the proxy holds on behalf of clients, in both directions.
 *
 * <p>Counting each buffer as it comes and goes would slow every request, and one forgotten release
 * would shrink the budget permanently. Instead, each event loop notes only how much it <em>may</em>
 * have gained, and measures its connections whenever that could matter. There are two levels of
 * pressure:
 *
 * <ol>
 *   <li>Above half of the budget, reads become small, so that each slow receiver costs less.
 *   <li>Above the budget, the loops that exceed their equal share shed connections. Those that hold
 *       the most and have been stalled the longest go first.
 * </ol>
 *
 * <p>The budget is thread-safe, and each share is confined to its event loop.
 */
public final class MemoryBudget {
  private static final long MAX_RANKED_STALL_SECONDS = 10;

  private final LongSupplier limitBytes;
  private final AtomicLong used = new AtomicLong();
  private final AtomicInteger shares = new AtomicInteger();

  /** A client's connection, together with the server side of its requests. */
  public interface Holder {
    long heldBytes();

    /** Returns the time since the connection last relayed a significant amount. */
    long stalledNanos();

    /** Closes the connection and frees its memory immediately. */
    void shed(long heldBytes);
  }

  private record Candidate(Holder holder, long bytes) {
    /** Returns the bytes held, weighted by the seconds for which the connection has stalled. */
    double sheddingPriority() {
      return bytes * (1 + Math.min(holder.stalledNanos() / 1e9, (double) MAX_RANKED_STALL_SECONDS));
    }
  }

  /** Creates a budget whose limit may change with each reload. */
  public MemoryBudget(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns the sum of the latest measurements. */
  public long usedBytes() {
    return used.get();
  }

  public Share newShare() {
    shares.incrementAndGet();
    return new Share();
  }

  /** The part of the budget that one event loop measures and enforces. */
  public final class Share {
    private final Set<Holder> holders = new HashSet<>();
    private long measuredBytes;

    /** How much the loop may gain before it must measure again. */
    private long headroomBytes;

    private boolean isScarce;

    private Share() {}

    public void add(Holder holder) {
      holders.add(holder);
    }

    public void remove(Holder holder) {
      holders.remove(holder);
    }

    /** Notes memory that some connection may hold from now on. */
    public void mayGrow(long bytes) {
      headroomBytes -= bytes;
    }

    boolean isScarce() {
      return isScarce;
    }

    /** Called between reads, when no connection is in the middle of an event. */
    void enforceIfDue() {
      if (headroomBytes < 0) {
        enforce();
      }
    }

    /** Measures all connections of the loop, and sheds some if the budget is exceeded. */
    public void enforce() {
      long limit = limitBytes.getAsLong();
      long equalShare = limit / shares.get();
      long loopBytes = 0;
      for (Holder holder : holders) {
        loopBytes += holder.heldBytes();
      }
      // Shed only if the total exceeds the budget, and never below this loop's equal share.
      long excess =
          Math.min(used.get() - measuredBytes + loopBytes - limit, loopBytes - equalShare);
      if (excess > 0) {
        loopBytes -= shed(excess);
      }
      isScarce = used.addAndGet(loopBytes - measuredBytes) > limit / 2;
      measuredBytes = loopBytes;
      // Measure again once the loop may have grown by a quarter of its share.
      headroomBytes = equalShare / 4;
    }

    private long shed(long wantedBytes) {
      List<Candidate> worstFirst =
          holders.stream()
              .map(holder -> new Candidate(holder, holder.heldBytes()))
              .sorted(Comparator.comparingDouble(Candidate::sheddingPriority).reversed())
              .toList();
      long freed = 0;
      for (int i = 0; i < worstFirst.size() && freed < wantedBytes; i++) {
        Candidate victim = worstFirst.get(i);
        holders.remove(victim.holder);
        victim.holder.shed(victim.bytes);
        freed += victim.bytes;
      }
      return freed;
    }
  }
}
