package io.ashlar.cache.expiry;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds expired entries. Entries are ordered by expiration time, precisely if it is near and
 * coarsely if it is far away.
 *
 * <h2>How it works</h2>
 *
 * A heap would return the next entry to expire in O(log n). But a cache does not need the next one,
 * only those that have expired by now. So time is divided into ticks of about a millisecond. The
 * number of a tick is read as digits of base 64, and there is one level of 64 slots for each digit
 * (hierarchical wheels: Varghese and Lauck 1987, "Hashed and hierarchical timing wheels", SOSP,
 * section 6.2). An entry is placed at the level of the first digit in which its tick differs from
 * the current one, in the slot of that digit:
 *
 * <pre>
 *   now          1 . 07 . 30
 *   due          1 . 07 . 41    level 0, slot 41: every entry there is due in the same tick
 *   due          1 . 09 . 02    level 1, slot  9: due some time within 64 ticks
 * </pre>
 *
 * When time reaches a slot of a higher level, its entries are placed again: now they share this
 * digit too, so they move to lower levels. Each entry therefore moves at most once per level, and
 * all entries except those of the next tenth of a second stay in place.
 *
 * <p>All entries of one level expire before those of the next higher one, and within a level the
 * slots are in order. So the first slot that may contain expired entries is found by checking one
 * bit set per level.
 *
 * <h2>Lazy updates</h2>
 *
 * An entry whose expiration is postponed stays where it is. When its slot is reached, the entry
 * turns out not to have expired and is placed again. So a use that extends an entry's lifetime does
 * not touch the wheel. A removed entry also stays, until its slot is reached or too many removed
 * entries have accumulated. Then each further removal searches a few chunks, so that none has to
 * search the whole wheel.
 *
 * <p>The entries of a slot are stored in chunks, so no slot is ever copied to grow. Adding is
 * therefore O(1) even in the worst case, and polling is O(1) amortized. With many entries, the
 * wheel takes 4.3 bytes per entry. Not thread-safe.
 *
 * @param <E> the type of entry
 */
public final class TimerWheel<E extends Timed> {
  private static final int TICK_BITS = 20;
  private static final int DIGIT_BITS = 6;
  private static final int SLOTS = 1 << DIGIT_BITS;

  /** The number of digits in the largest possible tick. */
  private static final int LEVELS = 8;

  private static final int CLEANUP_THRESHOLD = 64;

  private static final int MIN_CHUNK_SIZE = 4;
  private static final int MAX_CHUNK_SIZE = 128;

  /** A part of a slot's entries. All chunks but the newest are full. */
  private static final class Chunk {
    final @Nullable Object[] entries;
    final @Nullable Chunk older;
    int count;

    Chunk(int capacity, @Nullable Chunk older) {
      entries = new Object[capacity];
      this.older = older;
    }
  }

  /** The slots of one level, created when the first entry is added. */
  private static final class Level {
    /** The newest chunk of each slot. A chunk is never empty. */
    final @Nullable Chunk[] newest = new Chunk[SLOTS];

    /** One bit for each slot that is not empty. */
    long occupied;
  }

  private final @Nullable Level[] levels = new Level[LEVELS];
  private long nowTick;
  private long count;
  private long gone;

  /** The slot that was searched last for removed entries, counted through all levels. */
  private int cleanedSlot;

  /** The chunk of that slot that was searched last. It may have been emptied since. */
  private @Nullable Chunk cleaned;

  /** Creates an empty wheel at time 0. */
  public TimerWheel() {}

  /**
   * Adds an entry.
   *
   * @param entry the entry, which must not be in the wheel
   */
  public void add(E entry) {
    place(entry);
    count++;
  }

  /**
   * Removes and returns an entry that expired before the current tick began.
   *
   * @param now nanoseconds since the wheel's creation, at least 0; if it is earlier than in a
   *     previous call, nothing has expired
   * @param scanLimit the maximum number of entries to examine
   * @return an entry, or null if none was found within that limit
   */
  public @Nullable E poll(long now, int scanLimit) {
    return poll(now, (now >>> TICK_BITS) - 1, scanLimit);
  }

  /**
   * Removes and returns an entry that has expired, to the nanosecond. Each call may have to examine
   * all entries of the current tick.
   *
   * @param now nanoseconds since the wheel's creation, at least 0
   * @return an entry, or null if there is none
   */
  public @Nullable E pollExactly(long now) {
    return poll(now, now >>> TICK_BITS, Integer.MAX_VALUE);
  }

  /**
   * Returns a time before which {@link #poll} finds nothing: the beginning of the first tick in
   * which an entry may expire.
   *
   * @return nanoseconds since the wheel's creation, or {@link Long#MAX_VALUE} if the wheel is empty
   */
  public long firstDue() {
    for (int level = 0; level < LEVELS; level++) {
      Level slots = levels[level];
      if (slots != null && slots.occupied != 0) {
        return start(level, slots) << TICK_BITS;
      }
    }
    return Long.MAX_VALUE;
  }

  private @Nullable E poll(long now, long lastTick, int scanLimit) {
    long tick = now >>> TICK_BITS;
    int stepsLeft = scanLimit;
    int level = 0;
    while (level < LEVELS) {
      Level slots = levels[level];
      if (slots == null || slots.occupied == 0 || start(level, slots) > lastTick) {
        level++;
        continue;
      }
      if (--stepsLeft < 0) {
        return null;
      }
      nowTick = Math.max(nowTick, start(level, slots));
      int slot = Long.numberOfTrailingZeros(slots.occupied);
      boolean isCurrentTick = level == 0 && start(level, slots) == tick;
      E entry = isCurrentTick ? takeFromCurrentTick(slots, slot, now) : takeNewest(slots, slot);
      if (entry == null) {
        level++; // the other entries of the current tick have yet to expire
        continue;
      }
      if (entry.isGone()) {
        count--;
        gone--;
      } else if (entry.expiresAt() <= now) {
        count--;
        return entry;
      } else {
        place(entry);
      }
      level = 0;
    }
    // No occupied slot begins before this tick, so every entry is where it would be placed now.
    nowTick = Math.max(nowTick, tick);
    return null;
  }

  /** Records that an entry was removed. Its {@link Timed#isGone} already returns true. */
  public void removed() {
    gone++;
    if (gone > CLEANUP_THRESHOLD + count / 4) {
      clean();
    }
  }

  /** Removes all entries. */
  public void clear() {
    Arrays.fill(levels, null);
    cleaned = null;
    count = 0;
    gone = 0;
  }

  /** {@return the number of entries, not counting removed ones, at least 0} */
  public long size() {
    return count - gone;
  }

  /** Returns the number of entries, including removed ones; for tests. */
  long count() {
    return count;
  }

  private void place(E entry) {
    long due = Math.max(nowTick, entry.expiresAt() >>> TICK_BITS);
    int level = (63 - Long.numberOfLeadingZeros((due ^ nowTick) | 1)) / DIGIT_BITS;
    Level slots = levels[level];
    if (slots == null) {
      slots = new Level();
      levels[level] = slots;
    }
    put(slots, (int) (due >>> (DIGIT_BITS * level)) & SLOTS - 1, entry);
  }

  private void put(Level slots, int slot, E entry) {
    Chunk chunk = slots.newest[slot];
    if (chunk == null) {
      chunk = new Chunk(MIN_CHUNK_SIZE, null);
      slots.newest[slot] = chunk;
      slots.occupied |= 1L << slot;
    } else if (chunk.count == chunk.entries.length) {
      chunk = new Chunk(Math.min(2 * chunk.count, MAX_CHUNK_SIZE), chunk);
      slots.newest[slot] = chunk;
    }
    chunk.entries[chunk.count++] = entry;
  }

  private E takeNewest(Level slots, int slot) {
    Chunk newest = Objects.requireNonNull(slots.newest[slot]);
    return take(slots, slot, newest, newest.count - 1);
  }

  /**
   * Takes an entry that need not stay in the current tick's slot, because it was removed, has
   * expired or was postponed. Returns null if all have to stay.
   */
  private @Nullable E takeFromCurrentTick(Level slots, int slot, long now) {
    Chunk newest = Objects.requireNonNull(slots.newest[slot]);
    boolean isFound =
        mayLeave(entry(newest, newest.count - 1), now) || moveLeavingToFront(newest, now);
    return isFound ? takeNewest(slots, slot) : null;
  }

  private static boolean mayLeave(Timed entry, long now) {
    long expiresAt = entry.expiresAt();
    return entry.isGone() || expiresAt <= now || expiresAt >>> TICK_BITS > now >>> TICK_BITS;
  }

  /**
   * Makes all entries that may leave the newest ones of their slot, so that the following polls
   * need not pass the others again. Returns whether there are any.
   */
  private boolean moveLeavingToFront(Chunk newest, long now) {
    boolean hasMoved = false;
    Chunk front = newest;
    int frontAt = newest.count;
    for (Chunk chunk = newest; chunk != null; chunk = chunk.older) {
      for (int at = chunk.count - 1; at >= 0; at--) {
        E entry = entry(chunk, at);
        if (mayLeave(entry, now)) {
          if (frontAt == 0) {
            front = Objects.requireNonNull(front.older);
            frontAt = front.count;
          }
          frontAt--;
          chunk.entries[at] = front.entries[frontAt];
          front.entries[frontAt] = entry;
          hasMoved = true;
        }
      }
    }
    return hasMoved;
  }

  /** Removes an entry from its slot and fills the gap with the newest one. */
  private E take(Level slots, int slot, Chunk chunk, int at) {
    E entry = entry(chunk, at);
    Chunk newest = Objects.requireNonNull(slots.newest[slot]);
    int last = --newest.count;
    chunk.entries[at] = newest.entries[last];
    newest.entries[last] = null;
    if (last == 0) {
      slots.newest[slot] = newest.older;
      if (newest.older == null) {
        slots.occupied &= ~(1L << slot);
      }
    }
    return entry;
  }

  @SuppressWarnings("unchecked") // only entries of this type are ever added
  private E entry(Chunk chunk, int at) {
    return (E) chunk.entries[at];
  }

  /** Returns the first tick of the first slot that is not empty. */
  private long start(int level, Level slots) {
    int shift = DIGIT_BITS * level;
    long above = shift + DIGIT_BITS >= Long.SIZE ? 0 : nowTick >>> (shift + DIGIT_BITS);
    return (above << DIGIT_BITS | Long.numberOfTrailingZeros(slots.occupied)) << shift;
  }

  /** Examines some chunks and drops the entries that were removed. Called only if there are any. */
  private void clean() {
    int examined = 0;
    while (examined < MAX_CHUNK_SIZE && gone > 0) {
      Chunk chunk = nextToClean();
      examined += 1 + chunk.count;
      for (int at = chunk.count - 1; at >= 0; at--) {
        if (entry(chunk, at).isGone()) {
          // An entry that was examined before takes its place.
          take(Objects.requireNonNull(levels[cleanedSlot / SLOTS]), cleanedSlot % SLOTS, chunk, at);
          count--;
          gone--;
        }
      }
    }
  }

  /**
   * Returns the next chunk to clean. Cleaning cycles through all slots, and visits the chunks of
   * each slot from newest to oldest.
   */
  private Chunk nextToClean() {
    Chunk next = cleaned == null ? null : cleaned.older;
    while (next == null) {
      cleanedSlot = (cleanedSlot + 1) % (LEVELS * SLOTS);
      Level slots = levels[cleanedSlot / SLOTS];
      next = slots == null ? null : slots.newest[cleanedSlot % SLOTS];
    }
    cleaned = next;
    return next;
  }
}
