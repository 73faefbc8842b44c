package io.ashlar.storage.lsm.cache;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pool of objects that are borrowed for the duration of a call, so that the store allocates
 * nothing in the steady state. Any number of threads can take and return objects concurrently,
 * without a lock.
 *
 * <p>The pool has a fixed number of slots, each of which holds one object. A thread first tries its
 * own slot. That slot's object is usually still in the processor's cache, and other threads rarely
 * write there. The thread tries the other slots only if its own is empty when it takes an object,
 * or occupied when it returns one. There are therefore never more objects than threads that needed
 * one at the same time, even if each task has a virtual thread of its own.
 *
 * @param <T> the type of the objects, each of which is used by one thread at a time
 */
public final class ObjectPool<T> {
  /** A power of two, several times the number of cores, so that threads rarely collide. */
  private static final int SLOT_COUNT =
      Integer.highestOneBit(Math.min(64, 8 * Runtime.getRuntime().availableProcessors()));

  /** The distance between two slots, in references: at least two cache lines. */
  private static final int SPACING = 32;

  private final AtomicReferenceArray<@Nullable T> slots =
      new AtomicReferenceArray<>((SLOT_COUNT + 1) * SPACING);

  /** Creates an empty pool. */
  public ObjectPool() {}

  /**
   * Takes an object, which the caller owns until it gives the object back.
   *
   * @return an object in the state in which its last user left it, or null if there is none
   */
  public @Nullable T take() {
    T own = slots.getAndSet(slot(0), null);
    return own == null ? takeFromOthers() : own;
  }

  private @Nullable T takeFromOthers() {
    for (int i = 1; i < SLOT_COUNT; i++) {
      int slot = slot(i);
      T spare = slots.get(slot) == null ? null : slots.getAndSet(slot, null);
      if (spare != null) {
        return spare;
      }
    }
    return null;
  }

  /**
   * Gives an object back. The caller must not use it again, unless there is no slot for it.
   *
   * @param spare the object
   * @return false if all slots are taken. The object then still belongs to the caller
   */
  public boolean give(T spare) {
    return slots.compareAndSet(slot(0), null, spare) || giveToOthers(spare);
  }

  private boolean giveToOthers(T spare) {
    for (int i = 1; i < SLOT_COUNT; i++) {
      int slot = slot(i);
      if (slots.get(slot) == null && slots.compareAndSet(slot, null, spare)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Takes all objects.
   *
   * @param taker receives each object
   */
  public void takeAll(Consumer<T> taker) {
    for (int slot = SPACING; slot < slots.length(); slot += SPACING) {
      T spare = slots.getAndSet(slot, null);
      if (spare != null) {
        taker.accept(spare);
      }
    }
  }

  /** Returns the index of a slot, counted from the calling thread's own. */
  private static int slot(int distance) {
    return ((((int) Thread.currentThread().threadId() + distance) & (SLOT_COUNT - 1)) + 1)
        * SPACING;
  }
}
