package io.ashlar.rpc.server;

import io.ashlar.rpc.stream.BufferQuota;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The memory for everything that a server buffers, in both directions. Thread-safe.
 *
 * <p>A plain limit would protect the heap but not the callers, because a client that fills the
 * budget first and then stalls would shut out all others. So memory that <em>waits for a peer</em>
 * can be taken back. When a reservation does not fit, the following waiting reservations may be
 * evicted:
 *
 * <ul>
 *   <li>those of other connections on which no call has been authenticated;
 *   <li>large ones that have made no progress for a second, or for ten if the requesting connection
 *       holds far more or only the other connection is modest;
 *   <li>those of connections that hold more than the requesting one (max-min fairness).
 * </ul>
 *
 * <p>The reservation with the largest product of size and stall time is evicted first. A busy
 * server makes every connection look stalled for a moment, so <em>modest</em> connections, which
 * hold at most 1/64 of the budget, are evicted last during the first ten seconds of a stall.
 * Anonymous connections can displace authenticated ones only while they hold less than a quarter of
 * the budget together. If evictions would not suffice, nothing is evicted and the reservation
 * fails.
 */
public final class MemoryBudget {
  /**
   * Moving this many bytes counts as progress. Holding no more, as a quiet stream does, is not a
   * stall.
   */
  static final int SMALL_BYTES = 16 << 10;

  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONG_STALL_NANOS = 10 * STALL_NANOS;

  /** A search takes linear time, so a connection cannot repeat a failed one immediately. */
  private static final long SEARCH_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final long limit;
  private final LongSupplier ticker;
  private final AtomicLong used = new AtomicLong();
  private final AnonymousShare pinnedByAnonymous = new AnonymousShare();
  private final Set<Reservation> waiting = ConcurrentHashMap.newKeySet();

  /** A snapshot, because reservations change while they are sorted. */
  private record Candidate(Reservation reservation, long bytes, long stallNanos, boolean goesLast) {
    double rank() {
      return (double) bytes * (1 + Math.min(stallNanos, LONG_STALL_NANOS));
    }
  }

  MemoryBudget(long limit, LongSupplier ticker) {
    this.limit = limit;
    this.ticker = ticker;
  }

  /** Returns the sum of all reservations. */
  public long usedBytes() {
    return used.get();
  }

  Account newAccount() {
    return new Account();
  }

  /**
   * Evicts reservations until the total is within a ceiling. Returns false if that is impossible.
   */
  private synchronized boolean reclaim(Reservation requester, long ceiling) {
    long now = ticker.getAsLong();
    Account account = requester.account;
    if (used.get() <= ceiling || now - account.nextSearchNanos < 0) {
      return used.get() <= ceiling;
    }
    List<Candidate> victims = victimsOf(requester, now);
    long excess = used.get() - ceiling;
    if (victims.stream().mapToLong(Candidate::bytes).sum() < excess) {
      account.nextSearchNanos = now + SEARCH_BACKOFF_NANOS;
      return false;
    }
    // A little more than necessary, so that the next reservations need no search.
    long wanted = excess + limit / 64;
    for (int i = 0; i < victims.size() && wanted > 0; i++) {
      wanted -= victims.get(i).reservation.evict();
    }
    return true;
  }

  private List<Candidate> victimsOf(Reservation requester, long now) {
    Account own = requester.account;
    List<Candidate> anonymous = new ArrayList<>();
    List<Candidate> authenticated = new ArrayList<>();
    for (Reservation each : waiting) {
      Candidate candidate = each.snapshot(now);
      // A pause of the server itself looks like a stall, which a greedy connection must not
      // exploit.
      boolean isGreedy =
          each.account.held.get() < own.held.get() / 8
              || (each.account.isModest() && !own.isModest());
      long minStallNanos = isGreedy ? LONG_STALL_NANOS : STALL_NANOS;
      boolean isStalled = candidate.bytes > SMALL_BYTES && candidate.stallNanos >= minStallNanos;
      if (!each.account.isAuthenticated) {
        if (!each.account.equals(own)) {
          anonymous.add(candidate);
        }
      } else if (!each.equals(requester)
          && (isStalled || each.account.held.get() > own.held.get())) {
        authenticated.add(candidate);
      }
    }
    long anonymousBytes =
        anonymous.stream().mapToLong(Candidate::bytes).sum()
            + (own.isAuthenticated ? 0 : own.held.get());
    Comparator<Candidate> worstFirst =
        Comparator.comparing(Candidate::goesLast).thenComparingDouble(each -> -each.rank());
    if (anonymousBytes < limit / 4) {
      return Stream.concat(anonymous.stream(), authenticated.stream()).sorted(worstFirst).toList();
    }
    Stream<Candidate> others =
        own.isAuthenticated ? authenticated.stream().sorted(worstFirst) : Stream.empty();
    return Stream.concat(anonymous.stream().sorted(worstFirst), others).toList();
  }

  /** The share of one connection. */
  final class Account {
    private final AtomicLong held = new AtomicLong();
    private volatile boolean isAuthenticated;

    /** Guarded by the budget. */
    private long nextSearchNanos = ticker.getAsLong();

    /** Records that the connection has shown valid credentials, or needs none. */
    void markAuthenticated() {
      isAuthenticated = true;
    }

    /**
     * Returns an empty reservation.
     *
     * @param onEvicted makes the owner drop its buffers; called by any thread, and must not block
     */
    Reservation newReservation(Runnable onEvicted) {
      return new Reservation(this, onEvicted);
    }

    /** The last eighth is kept for modest connections, so that running calls cannot take it all. */
    private long ceiling() {
      return isModest() ? limit : limit - limit / 8;
    }

    private boolean isModest() {
      return held.get() <= limit / 64;
    }
  }

  /** The memory of one call, or the buffers of a connection itself. */
  public final class Reservation implements BufferQuota {
    private final Account account;
    private final Runnable onEvicted;

    // Guarded by this object.
    private long bytes;
    private long anonymousPinnedBytes;
    private long progressNanos;
    private int movedBytes;
    private boolean isWaiting;
    private boolean isClosed;

    private Reservation(Account account, Runnable onEvicted) {
      this.account = account;
      this.onEvicted = onEvicted;
    }

    @Override
    public boolean tryReserve(long more) {
      return tryReserve(more, 0);
    }

    private boolean tryReserve(long more, long overdraft) {
      if (used.get() + more <= limit - limit / 8) {
        return add(more); // Concurrent callers may together reach into the last eighth.
      }
      // Bytes are added only under the lock. Those of waiting threads could not be evicted.
      synchronized (MemoryBudget.this) {
        return tryReserveUnderPressure(more, overdraft);
      }
    }

    private boolean tryReserveUnderPressure(long more, long overdraft) {
      if (!add(more)) {
        return false;
      }
      long ceiling = account.ceiling();
      if (used.get() <= ceiling || reclaim(this, ceiling) || used.get() <= ceiling + overdraft) {
        return true;
      }
      release(more);
      return false;
    }

    /**
     * Counts buffers that only closing a connection could avoid. They may exceed the budget by
     * half.
     */
    boolean tryOverdraw(long more) {
      return tryReserve(more, limit / 2);
    }

    @Override
    public void release(long fewer) {
      boolean unused = add(-fewer);
    }

    private synchronized boolean add(long delta) {
      if (isClosed) {
        return false;
      }
      if (bytes <= SMALL_BYTES && bytes + delta > SMALL_BYTES) {
        progressNanos = ticker.getAsLong();
      }
      // The cap lets an otherwise idle server handle a message that is larger than the budget.
      long counted = Math.min(bytes + delta, limit / 2) - Math.min(bytes, limit / 2);
      bytes += delta;
      account.held.addAndGet(counted);
      used.addAndGet(counted);
      return true;
    }

    @Override
    public synchronized void recordProgress(int moved) {
      movedBytes += moved;
      if (movedBytes >= SMALL_BYTES) {
        movedBytes = 0;
        progressNanos = ticker.getAsLong();
      }
    }

    /** Allows eviction, because from now on the peer decides how long the memory is needed. */
    public synchronized void beginWaiting() {
      if (!isWaiting && !isClosed) {
        isWaiting = true;
        progressNanos = ticker.getAsLong();
        waiting.add(this);
      }
    }

    /** Forbids eviction. Returns false if it is too late for that. */
    synchronized boolean endWaiting() {
      if (isWaiting) {
        isWaiting = false;
        waiting.remove(this);
      }
      return !isClosed;
    }

    /**
     * Returns whether a handler may keep this memory, which cannot be evicted meanwhile. Anonymous
     * connections may pin only a quarter of the budget together, or one call of any size.
     */
    synchronized boolean tryPin() {
      if (account.isAuthenticated) {
        return true;
      }
      if (!pinnedByAnonymous.tryAcquire(account, bytes, limit / 4)) {
        return false;
      }
      anonymousPinnedBytes = bytes;
      return true;
    }

    /** Releases everything. Further reservations fail. */
    public synchronized void close() {
      boolean unused = endWaiting();
      if (anonymousPinnedBytes > 0 && !isClosed) {
        pinnedByAnonymous.release(account, anonymousPinnedBytes);
      }
      release(bytes);
      isClosed = true;
    }

    private synchronized Candidate snapshot(long now) {
      long stallNanos = now - progressNanos;
      return new Candidate(
          this, bytes, stallNanos, account.isModest() && stallNanos < LONG_STALL_NANOS);
    }

    /** Returns the number of bytes that become free. */
    private long evict() {
      long freed;
      synchronized (this) {
        if (!isWaiting) {
          return 0;
        }
        freed = bytes;
        close();
      }
      onEvicted.run();
      return freed;
    }
  }
}
