package io.ashlar.rpc.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.rpc.stream.BufferQuota;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The memory for everything that a server buffers, in both directions. Thread-safe.
 *
 * <p>A connection may hold half of it, so that one stalled client cannot stop the others. The last
 * eighth is kept for connections that hold little, so that large messages cannot stop small calls.
 * Existing reservations are never revoked: a new reservation that does not fit fails.
 *
 * <h2>Pushed events</h2>
 *
 * <p>One event may go to thousands of subscriptions, each of which encodes its own copy. An event
 * therefore leaves a margin for other calls, and waits if it does not fit. Each release reserves
 * memory for the waiting events on their behalf, in order within a connection, while connections
 * take turns. An event fails only if it does not fit beside the <em>standing</em> memory, which
 * open subscriptions hold for as long as they last, because waiting would not help.
 *
 * <p>A subscriber that stalls keeps the rest of an encoded event, and enough of them would make all
 * others wait for good. While events wait, the budget therefore checks its subscriptions at
 * intervals, and ends those that hold an event and have made no progress since the previous check.
 * It spares them if their memory would help no waiting event, because those only lack their own
 * connection's share.
 *
 * <p>The lock of the budget guards the queues, and is taken before that of a reservation.
 */
public final class MemoryBudget {
  private static final Duration STALL_CHECK_INTERVAL = Duration.ofSeconds(5);

  private final long limit;
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong standing = new AtomicLong();

  /** The connections with waiting events. */
  @GuardedBy("this")
  private final SequencedSet<Account> waitingAccounts = new LinkedHashSet<>();

  /** Written under the lock. */
  private volatile boolean hasWaitingEvents;

  private final Set<Reservation> subscriptions = ConcurrentHashMap.newKeySet();

  @GuardedBy("this")
  private boolean isCheckScheduled;

  /** The call of a reservation: the thread of its connection, and the way to end it there. */
  private record Owner(ScheduledExecutorService thread, Runnable end) {}

  private record WaitingEvent(long bytes, BufferQuota.Waiter waiter) {}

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

  private synchronized void enqueue(Reservation reservation, WaitingEvent event) {
    if (!reservation.isClosed()) {
      reservation.account.waiting.put(reservation, event);
      waitingAccounts.add(reservation.account);
      hasWaitingEvents = true;
      Owner owner = reservation.owner;
      if (!isCheckScheduled && owner != null) {
        scheduleCheck(owner.thread);
      }
    }
  }

  private synchronized void scheduleCheck(ScheduledExecutorService thread) {
    try {
      Future<?> _ =
          thread.schedule(
              () -> endStalledSubscriptions(thread),
              STALL_CHECK_INTERVAL.toNanos(),
              TimeUnit.NANOSECONDS);
      isCheckScheduled = true;
    } catch (RejectedExecutionException serverIsClosing) {
      isCheckScheduled = false;
    }
  }

  private void endStalledSubscriptions(ScheduledExecutorService thread) {
    Set<Account> waiting;
    boolean isFull;
    synchronized (this) {
      isCheckScheduled = false;
      if (!hasWaitingEvents) {
        subscriptions.forEach(subscription -> subscription.isStalled = false);
        return;
      }
      scheduleCheck(thread);
      waiting = Set.copyOf(waitingAccounts);
      isFull = waiting.stream().anyMatch(Account::waitsForOthers);
    }
    for (Reservation subscription : subscriptions) {
      Owner owner = subscription.owner;
      boolean isInTheWay = isFull || waiting.contains(subscription.account);
      if (subscription.isStillStalled() && isInTheWay && owner != null) {
        owner.thread.execute(owner.end);
      }
    }
  }

  private synchronized void dequeue(Reservation reservation) {
    Account account = reservation.account;
    if (account.waiting.remove(reservation) != null && account.waiting.isEmpty()) {
      waitingAccounts.remove(account);
      hasWaitingEvents = !waitingAccounts.isEmpty();
    }
  }

  /** Decides as many waits as possible. Called after each change that may allow that. */
  private void serveWaitingEvents() {
    for (Runnable notification; hasWaitingEvents && (notification = decideNext()) != null; ) {
      notification.run();
    }
  }

  /** Ends one wait and returns the notification of its stream, or null if all must go on. */
  private synchronized @Nullable Runnable decideNext() {
    for (Account account : waitingAccounts) {
      Map.Entry<Reservation, WaitingEvent> oldest = account.waiting.firstEntry();
      Reservation reservation = oldest.getKey();
      WaitingEvent event = oldest.getValue();
      boolean isReserved = reservation.tryAddEvent(event.bytes);
      if (isReserved || !reservation.canEverFit(event.bytes)) {
        waitingAccounts.addLast(account);
        dequeue(reservation);
        return () -> event.waiter.onDecided(isReserved);
      }
      if (mayUseReserve(account.held.get() + countedPartOf(event.bytes))) {
        // Even the reserve is used up, so the events behind would not fit either. Few connections
        // can hold more than this one, so a release costs a few steps, however many wait.
        break;
      }
    }
    return null;
  }

  /**
   * A reservation counts for at most a third of the budget, so that an otherwise idle server can
   * handle a message that is larger than the budget.
   */
  private long countedPartOf(long bytes) {
    return Math.min(bytes, limit / 3);
  }

  /** Returns the memory that is kept for connections that hold little. */
  private long reserve() {
    return limit / 8;
  }

  private boolean mayUseReserve(long heldBytes) {
    return heldBytes <= limit / 64;
  }

  /** Returns the memory that pushed events leave to other calls. */
  private long margin() {
    return limit / 16;
  }

  /** The share of one connection. */
  final class Account {
    private final AtomicLong held = new AtomicLong();
    private final AtomicLong ownStanding = new AtomicLong();

    /** Guarded by the budget. */
    private final SequencedMap<Reservation, WaitingEvent> waiting = new LinkedHashMap<>();

    Reservation newReservation() {
      return new Reservation(this);
    }

    /** Returns whether some more bytes would fit now, without reserving them. */
    boolean hasRoomFor(long bytes) {
      return fits(held.get() + bytes, used.get() + bytes, /* margin= */ 0);
    }

    /** Returns whether the oldest event lacks the server's memory, and not only its own share. */
    private boolean waitsForOthers() {
      long bytes = countedPartOf(waiting.firstEntry().getValue().bytes);
      return used.get() + bytes + margin() > limit - reserve();
    }

    private boolean leavesMargin(long margin) {
      return fits(held.get(), used.get(), margin);
    }

    private boolean hasRoomBesideStanding(long bytes, long margin) {
      return fits(ownStanding.get() + bytes, standing.get() + bytes, margin);
    }

    private void addStanding(long delta) {
      ownStanding.addAndGet(delta);
      standing.addAndGet(delta);
    }

    private boolean fits(long own, long total, long margin) {
      long maxPerConnection = limit / 2;
      return own + margin <= maxPerConnection
          && total + margin <= (mayUseReserve(own) ? limit : limit - reserve());
    }
  }

  /** The memory of one call, or the buffers of a connection itself. */
  public final class Reservation implements BufferQuota {
    private final Account account;

    @GuardedBy("this")
    private long bytes;

    /** The part of this reservation that counts as standing memory. */
    @GuardedBy("this")
    private long standingBytes;

    @GuardedBy("this")
    private boolean isClosed;

    private volatile @Nullable Owner owner;

    /** Set by a check that finds an event here, and cleared when any memory is released. */
    private volatile boolean isStalled;

    private Reservation(Account account) {
      this.account = account;
    }

    /** Sets how the call is ended, should it be a subscription that starves others. */
    void onStall(ScheduledExecutorService thread, Runnable end) {
      owner = new Owner(thread, end);
    }

    private synchronized boolean isStillStalled() {
      boolean wasStalled = isStalled;
      isStalled = countedPartOf(bytes) > standingBytes;
      return wasStalled && isStalled;
    }

    @Override
    public boolean tryReserve(long more) {
      boolean isReserved = tryAdd(more, /* margin= */ 0);
      if (!isReserved) {
        serveWaitingEvents(); // The attempt held its bytes briefly, and may have kept one waiting.
      }
      return isReserved;
    }

    @Override
    public void markSubscription() {
      synchronized (this) {
        long counted = isClosed ? 0 : countedPartOf(bytes);
        account.addStanding(counted - standingBytes);
        standingBytes = counted;
        if (!isClosed) {
          subscriptions.add(this);
        }
      }
      serveWaitingEvents();
    }

    @Override
    public boolean tryReserveForEvent(long more) {
      return tryAddEvent(more); // After a failure, awaitMemory serves the waiting events.
    }

    @Override
    public void awaitMemory(long more, Waiter waiter) {
      enqueue(this, new WaitingEvent(more, waiter));
      serveWaitingEvents();
    }

    private synchronized boolean tryAdd(long more, long margin) {
      add(more);
      return keepIf(account.leavesMargin(margin), more);
    }

    /** Leaves a margin for other calls, unless the event could then never fit. */
    private synchronized boolean tryAddEvent(long more) {
      long margin = margin();
      return tryAdd(
          more, account.hasRoomBesideStanding(growthOverStanding(more), margin) ? margin : 0);
    }

    private synchronized boolean canEverFit(long more) {
      return !isClosed && account.hasRoomBesideStanding(growthOverStanding(more), /* margin= */ 0);
    }

    @GuardedBy("this")
    private long growthOverStanding(long more) {
      return countedPartOf(standingBytes + more) - standingBytes;
    }

    private synchronized boolean isClosed() {
      return isClosed;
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
    public void release(long fewer) {
      synchronized (this) {
        add(-fewer);
        isStalled = false;
      }
      if (fewer > 0) {
        serveWaitingEvents();
      }
    }

    /** Releases everything, and drops a waiting event. Further reservations fail. */
    public void close() {
      synchronized (this) {
        add(-bytes);
        if (standingBytes > 0) {
          subscriptions.remove(this);
          account.addStanding(-standingBytes);
          standingBytes = 0;
        }
        isClosed = true;
      }
      if (hasWaitingEvents) {
        dequeue(this);
        serveWaitingEvents();
      }
    }

    @GuardedBy("this")
    private void add(long delta) {
      if (!isClosed) {
        long counted = countedPartOf(bytes + delta) - countedPartOf(bytes);
        bytes += delta;
        account.held.addAndGet(counted);
        used.addAndGet(counted);
      }
    }
  }
}
