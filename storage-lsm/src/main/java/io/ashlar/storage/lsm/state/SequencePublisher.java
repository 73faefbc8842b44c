package io.ashlar.storage.lsm.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes writes visible in the order of their sequence numbers, although many threads insert them
 * into the memtable concurrently and finish in any order. A reader sees all writes up to {@link
 * #visible()}, so that number may only advance past writes that are completely in the memtable.
 *
 * <p><b>How it works.</b> A ring has a slot for each write in progress. A writer takes a ticket
 * while it holds the commit lock, so tickets have the order of sequence numbers. Once its changes
 * are in the memtable, it marks its slot. It then advances the number over all consecutive marked
 * slots, starting with the oldest, no matter which writers they belong to. The writer that closes a
 * gap thus publishes all completed writes after the gap, and no thread has to be woken. Finally the
 * writer waits until its own write is visible, because a thread must be able to read what it has
 * written. A single writer never waits. This is the commit queue of Pebble (Cockroach Labs, 2020),
 * with a ring instead of a linked list.
 *
 * <p>Nothing is allocated. A slot is reused only after its write was published: {@link #ticket}
 * waits for that.
 */
public final class SequencePublisher {
  private static final int SLOTS = 1024;

  // A waiting thread spins for its first SPINS tries, yields until it has made YIELDS tries in all,
  // and then parks.
  private static final int SPINS = 50;
  private static final int YIELDS = 200;
  private static final long PARK_NANOS = 20_000;

  private static final VarHandle VISIBLE;

  static {
    try {
      VISIBLE =
          MethodHandles.lookup().findVarHandle(SequencePublisher.class, "visible", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final Health health;

  /** By slot: the last sequence number of the slot's write. */
  private final AtomicLongArray last = new AtomicLongArray(SLOTS);

  /** By slot: the ticket plus one of the last write that was applied, so that 0 means none. */
  private final AtomicLongArray applied = new AtomicLongArray(SLOTS);

  /** The oldest unpublished ticket. Advanced by any writer that finds its slot marked. */
  private final AtomicLong oldest = new AtomicLong();

  /** The last visible sequence number. Raised by each writer that advances {@link #oldest}. */
  private volatile long visible;

  /** Guarded by the commit lock. */
  private long nextTicket;

  public SequencePublisher(long visible, Health health) {
    this.visible = visible;
    this.health = health;
  }

  /** Returns the last sequence number that readers can see. */
  public long visible() {
    return visible;
  }

  /**
   * Registers a write. The caller must hold the commit lock.
   *
   * @param lastSequence the sequence number of the write's last change
   * @return the ticket for {@link #publish}
   */
  public long ticket(long lastSequence) {
    long ticket = nextTicket;
    if (ticket - oldest.get() >= SLOTS) {
      awaitVisible(last.get(slot(ticket))); // The previous write in this slot.
    }
    nextTicket = ticket + 1;
    last.set(slot(ticket), lastSequence);
    return ticket;
  }

  /** Marks a write as being in the memtable, and waits until readers can see it. */
  public void publish(long ticket, long lastSequence) {
    applied.set(slot(ticket), ticket + 1);
    while (true) {
      long candidate = oldest.get();
      int slot = slot(candidate);
      if (applied.get(slot) != candidate + 1) {
        break;
      }
      long upTo = last.get(slot);
      if (oldest.compareAndSet(candidate, candidate + 1)) {
        raise(upTo);
      }
    }
    awaitVisible(lastSequence);
  }

  /**
   * Waits until readers can see a sequence number. The wait is short, because writers hold no lock
   * meanwhile. An interrupt does not end it, and the interrupt status is preserved.
   */
  public void awaitVisible(long sequence) {
    boolean interrupted = false;
    try {
      for (int tries = 0; visible < sequence; tries++) {
        // An interrupted thread does not park. As a virtual thread, it would keep the carrier that
        // the earlier writer needs.
        interrupted |= Thread.interrupted();
        pause(tries);
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Advances the visible number, but never back: two threads that passed adjacent slots may arrive
   * here in the wrong order.
   */
  private void raise(long upTo) {
    long seen = visible;
    while (seen < upTo && !VISIBLE.compareAndSet(this, seen, upTo)) {
      seen = visible;
    }
  }

  /**
   * Waits briefly. Throws an exception if the store has failed, because a writer that died in the
   * memtable leaves a gap that is never closed.
   */
  @SuppressWarnings("ThreadPriorityCheck") // Only a hint: another writer may need this core.
  private void pause(int tries) {
    health.requireWritable();
    if (tries < SPINS) {
      Thread.onSpinWait();
    } else if (tries < YIELDS) {
      Thread.yield();
    } else {
      LockSupport.parkNanos(this, PARK_NANOS);
    }
  }

  private static int slot(long ticket) {
    return (int) ticket & SLOTS - 1;
  }
}
