package io.ashlar.rpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.rpc.stream.BufferQuota;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory for everything that a server buffers, in both directions. Thread-safe.
 *
 * <p>A connection may hold half of it, so that one stalled client cannot stop the others. The last
 * eighth is kept for connections that hold little, so that large messages cannot stop small calls.
 * Existing reservations are never revoked: a new reservation that does not fit fails.
 */
public final class MemoryBudget {
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  MemoryBudget(long limit) {
    this.limit = limit;
  }

  /** Returns the sum of all reservations. */
  public long usedBytes() {
    return used.get();
  }

  Account newAccount() {
    return new Account();
  }

  /** The share of one connection. */
  final class Account {
    private final AtomicLong held = new AtomicLong();

    Reservation newReservation() {
      return new Reservation(this);
    }

    /** Returns whether some more bytes would fit now, without reserving them. */
    boolean hasRoomFor(long bytes) {
      return fits(held.get() + bytes, used.get() + bytes);
    }

    private boolean fits(long own, long total) {
      long maxPerConnection = limit / 2;
      boolean mayUseReserve = own <= limit / 64;
      long reserve = limit / 8;
      return own <= maxPerConnection && total <= (mayUseReserve ? limit : limit - reserve);
    }
  }

  /** The memory of one call, or the buffers of a connection itself. */
  public final class Reservation implements BufferQuota {
    private final Account account;

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private boolean isClosed;

    private Reservation(Account account) {
      this.account = account;
    }

    @Override
    public synchronized boolean tryReserve(long more) {
      add(more);
      return keepIf(account.hasRoomFor(0), more);
    }

    /**
     * Reserves memory for buffers that can be freed only by closing their connection. They may
     * exceed the budget by 50%.
     */
    synchronized boolean tryOverdraw(long more) {
      add(more);
      return keepIf(used.get() <= limit + limit / 2, more);
    }

    /** Bytes are added first and checked afterwards, so that two threads cannot both just fit. */
    @GuardedBy("this")
    private boolean keepIf(boolean fits, long added) {
      if (!fits) {
        add(-added);
      }
      return fits && !isClosed;
    }

    @Override
    public synchronized void release(long fewer) {
      add(-fewer);
    }

    /** Releases everything. Further reservations fail. */
    public synchronized void close() {
      add(-bytes);
      isClosed = true;
    }

    @GuardedBy("this")
    private void add(long delta) {
      if (!isClosed) {
        // A reservation counts for at most a third of the budget, so that an otherwise idle server
        // can handle a message that is larger than the budget.
        long counted = Math.min(bytes + delta, limit / 3) - Math.min(bytes, limit / 3);
        bytes += delta;
        account.held.addAndGet(counted);
        used.addAndGet(counted);
      }
    }
  }
}
