package io.ashlar.kv.allocation;

import io.ashlar.loadbalancer.hash.Murmur3;
import java.util.Arrays;

/**
 * A table that is being filled: each partition has a slot for each of its replicas.
 *
 * <p><b>For a new table</b>, the hosts take the slots in turn, zone by zone: the first replicas of
 * all partitions, then the second replicas, and so on. A host takes no more than one slot of each
 * partition, because its slots are consecutive and do not outnumber the partitions; the same holds
 * for zones. (R. McNaughton, <i>Scheduling with Deadlines and Loss Functions</i>, 1959, fills
 * machines like this.) Random swaps then spread the other replicas of each host's partitions over
 * all hosts.
 *
 * <p><b>From an earlier table</b>, hosts below their quota take slots of hosts above theirs, and of
 * those that have left. If none of these slots is allowed, the algorithm searches for a chain of
 * swaps through other hosts.
 */
public final class Allocation {
  /** Marks a free slot, or a search that has found no host. */
  public static final int NO_HOST = -1;

  /** Lets {@link #findNeediest} consider all hosts, whichever slots they can take. */
  private static final int ANY_SLOT = -1;

  private static final int SWAPS_PER_SLOT = 4;

  private final int replicas;
  private final int[] zones;
  private final int zoneLimit;
  private final int[] slots;
  private final int[] quotas;

  /** The number of slots that each host holds. */
  private final int[] held;

  /** Returns the host of each slot in a new table. The slots of a partition are adjacent. */
  public static int[] create(Quotas shares) {
    int[] slots = new int[shares.partitions * shares.replicas];
    Arrays.fill(slots, NO_HOST);
    Allocation allocation = new Allocation(shares, slots);
    allocation.fill();
    allocation.shuffle();
    allocation.orderRows();
    return slots;
  }

  /**
   * Returns the host of each slot in a table that differs as little as possible from an earlier
   * one.
   *
   * @param earlier the host of each slot, or {@link #NO_HOST} if that host has left
   */
  public static int[] adapt(Quotas shares, int[] earlier) {
    Allocation allocation = new Allocation(shares, earlier.clone());
    if (!allocation.tryRebalance()) {
      return create(shares);
    }
    allocation.orderRows();
    return allocation.slots;
  }

  private Allocation(Quotas shares, int[] slots) {
    this.replicas = shares.replicas;
    this.zones = shares.zones;
    this.zoneLimit = shares.zoneLimit;
    this.slots = slots;
    freeSlotsAboveZoneLimit();
    held = new int[zones.length];
    for (int host : slots) {
      if (host != NO_HOST) {
        held[host]++;
      }
    }
    quotas = shares.compute(held);
  }

  /** An additional zone can lower the limit, which the rows of an earlier table then exceed. */
  private void freeSlotsAboveZoneLimit() {
    for (int slot = 0; slot < slots.length; slot++) {
      int host = slots[slot];
      slots[slot] = NO_HOST;
      if (host != NO_HOST && canTake(host, slot)) {
        slots[slot] = host;
      }
    }
  }

  /** Fills an empty table. */
  private void fill() {
    int partitions = slots.length / replicas;
    int next = 0;
    int lastZone = Arrays.stream(zones).max().orElse(0);
    for (int zone = 0; zone <= lastZone; zone++) {
      for (int host = 0; host < zones.length; host++) {
        if (zones[host] != zone) {
          continue;
        }
        for (int i = 0; i < quotas[host]; i++) {
          slots[next % partitions * replicas + next / partitions] = host;
          next++;
        }
      }
    }
    System.arraycopy(quotas, 0, held, 0, held.length);
  }

  /** Swaps pseudorandom pairs of slots. Every process computes the same sequence. */
  private void shuffle() {
    for (int i = 0; i < SWAPS_PER_SLOT * slots.length; i++) {
      long randomBits = Murmur3.hash64((long) i);
      int high31Bits = (int) (randomBits >>> 33);
      int low31Bits = (int) (randomBits & Integer.MAX_VALUE);
      maybeSwap(high31Bits % slots.length, low31Bits % slots.length);
    }
  }

  private void maybeSwap(int one, int other) {
    int first = slots[one];
    int second = slots[other];
    if (one / replicas != other / replicas && canTake(first, other) && canTake(second, one)) {
      slots[one] = second;
      slots[other] = first;
    }
  }

  /**
   * Moves replicas until each host holds its quota.
   *
   * @return false if no valid assignment was found, in which case the table must be discarded
   */
  private boolean tryRebalance() {
    int missing = 0;
    for (int host = 0; host < held.length; host++) {
      missing += Math.max(0, quotas[host] - held[host]);
    }
    for (int slot = 0; slot < slots.length && missing > 0; slot++) {
      int taker = isSurplus(slots[slot]) ? findNeediest(slot) : NO_HOST;
      if (taker != NO_HOST) {
        put(taker, slot);
        missing--;
      }
    }
    for (int attempt = 0; attempt < slots.length; attempt++) {
      int neediest = findNeediest(ANY_SLOT);
      if (neediest == NO_HOST) {
        return true;
      }
      if (!tryMoveAlongChain(neediest)) {
        return false;
      }
    }
    return false;
  }

  private boolean isSurplus(int host) {
    return host == NO_HOST || held[host] > quotas[host];
  }

  /**
   * Returns the host that is furthest below its quota among those that can take the slot, or {@link
   * #NO_HOST}.
   */
  private int findNeediest(int slot) {
    int neediest = NO_HOST;
    int maxLacking = 0;
    for (int host = 0; host < held.length; host++) {
      int lacking = quotas[host] - held[host];
      if (lacking > maxLacking && (slot == ANY_SLOT || canTake(host, slot))) {
        neediest = host;
        maxLacking = lacking;
      }
    }
    return neediest;
  }

  private boolean canTake(int host, int slot) {
    int start = slot - slot % replicas;
    int inZone = 0;
    for (int i = start; i < start + replicas; i++) {
      int other = slots[i];
      if (other == host) {
        return false;
      }
      if (i != slot && other != NO_HOST && zones[other] == zones[host]) {
        inZone++;
      }
    }
    return inZone < zoneLimit;
  }

  private void put(int host, int slot) {
    if (slots[slot] != NO_HOST) {
      held[slots[slot]]--;
    }
    slots[slot] = host;
    held[host]++;
  }

  /**
   * Searches breadth-first for a chain in which each host takes a slot from the next, and the last
   * slot is free or belongs to a host with a surplus. Applies these moves, or returns false if
   * there is no such chain.
   */
  private boolean tryMoveAlongChain(int neediest) {
    int[] lostSlot = new int[held.length];
    int[] taker = new int[held.length];
    Arrays.fill(taker, NO_HOST);
    taker[neediest] = neediest;
    int[] queue = new int[held.length];
    queue[0] = neediest;
    int size = 1;
    for (int i = 0; i < size; i++) {
      int host = queue[i];
      for (int slot = 0; slot < slots.length; slot++) {
        int holder = slots[slot];
        if ((holder != NO_HOST && taker[holder] != NO_HOST) || !canTake(host, slot)) {
          continue;
        }
        if (isSurplus(holder)) {
          applyChain(host, slot, taker, lostSlot);
          return true;
        }
        taker[holder] = host;
        lostSlot[holder] = slot;
        queue[size++] = holder;
      }
    }
    return false;
  }

  /**
   * Applies the chain's moves in reverse order, and stops if an earlier move has made the next one
   * invalid.
   */
  private void applyChain(int last, int lastSlot, int[] taker, int[] lostSlot) {
    put(last, lastSlot);
    int host = last;
    // The first host of the chain is marked as its own taker.
    while (taker[host] != host && canTake(taker[host], lostSlot[host])) {
      put(taker[host], lostSlot[host]);
      host = taker[host];
    }
  }

  /**
   * Reorders each partition's replicas so that every host is the preferred (first) replica for a
   * fair share of partitions. No data moves.
   */
  private void orderRows() {
    int[] timesPreferred = new int[held.length];
    for (int start = 0; start < slots.length; start += replicas) {
      timesPreferred[slots[start]]++;
    }
    boolean changed = true;
    for (int round = 0; changed && round < slots.length; round++) {
      changed = false;
      for (int start = 0; start < slots.length; start += replicas) {
        int least = start;
        for (int i = start + 1; i < start + replicas; i++) {
          least =
              excess(slots[i], timesPreferred) < excess(slots[least], timesPreferred) ? i : least;
        }
        int preferred = slots[start];
        // A host takes over only if the two are closer to their fair shares afterwards.
        if (excess(preferred, timesPreferred) - excess(slots[least], timesPreferred) > replicas) {
          timesPreferred[preferred]--;
          timesPreferred[slots[least]]++;
          slots[start] = slots[least];
          slots[least] = preferred;
          changed = true;
        }
      }
    }
  }

  /**
   * Returns how far a host exceeds its fair share of preferred replicas. The result is multiplied
   * by the replication factor, so that it is an integer.
   */
  private int excess(int host, int[] timesPreferred) {
    return timesPreferred[host] * replicas - held[host];
  }
}
