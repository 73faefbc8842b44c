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
  /** In place of a host: the slot is free. */
  public static final int NOBODY = -1;

  private final int replicas;
  private final int[] zones;
  private final int zoneLimit;
  private final int[] slots;
  private final int[] quotas;
  private final int[] held;

  /** Returns the host of each slot in a new table. The slots of a partition are adjacent. */
  public static int[] create(Quotas shares) {
    int[] slots = new int[shares.partitions * shares.replicas];
    Arrays.fill(slots, NOBODY);
    Allocation allocation = new Allocation(shares, slots);
    allocation.fill();
    allocation.orderRows();
    return slots;
  }

  /**
   * Returns the host of each slot in a table that differs as little as possible from an earlier
   * one.
   *
   * @param earlier the host of each slot, or {@link #NOBODY} if that host has left
   */
  public static int[] adapt(Quotas shares, int[] earlier) {
    Allocation allocation = new Allocation(shares, earlier.clone());
    if (!allocation.rebalance()) {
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
      if (host != NOBODY) {
        held[host]++;
      }
    }
    quotas = shares.compute(held);
  }

  /** An additional zone can lower the limit, which the rows of an earlier table then exceed. */
  private void freeSlotsAboveZoneLimit() {
    for (int slot = 0; slot < slots.length; slot++) {
      int host = slots[slot];
      slots[slot] = NOBODY;
      if (host != NOBODY && canTake(host, slot)) {
        slots[slot] = host;
      }
    }
  }

  /** Fills all slots from nothing. */
  private void fill() {
    int partitions = slots.length / replicas;
    int next = 0;
    int lastZone = Arrays.stream(zones).max().orElse(0);
    for (int zone = 0; zone <= lastZone; zone++) {
      for (int host = 0; host < zones.length; host++) {
        for (int i = 0; zones[host] == zone && i < quotas[host]; i++) {
          slots[next % partitions * replicas + next / partitions] = host;
          next++;
        }
      }
    }
    System.arraycopy(quotas, 0, held, 0, held.length);
    for (int i = 0; i < 4 * slots.length; i++) {
      long luck = Murmur3.hash64((long) i);
      exchange((int) (luck >>> 33) % slots.length, (int) (luck & 0x7FFFFFFF) % slots.length);
    }
  }

  private void exchange(int one, int other) {
    int first = slots[one];
    int second = slots[other];
    if (one / replicas != other / replicas && canTake(first, other) && canTake(second, one)) {
      slots[one] = second;
      slots[other] = first;
    }
  }

  /**
   * Moves copies until each host holds its quota.
   *
   * @return false if no way was found; the slots are useless then
   */
  private boolean rebalance() {
    int missing = 0;
    for (int host = 0; host < held.length; host++) {
      missing += Math.max(0, quotas[host] - held[host]);
    }
    for (int slot = 0; slot < slots.length && missing > 0; slot++) {
      int taker = isSurplus(slots[slot]) ? neediest(slot) : NOBODY;
      if (taker != NOBODY) {
        put(taker, slot);
        missing--;
      }
    }
    for (int attempt = 0; attempt < slots.length; attempt++) {
      int poorest = neediest(NOBODY);
      if (poorest == NOBODY) {
        return true;
      }
      if (!exchangeInChain(poorest)) {
        return false;
      }
    }
    return false;
  }

  private boolean isSurplus(int host) {
    return host == NOBODY || held[host] > quotas[host];
  }

  /** Returns the host that lacks the most replicas and can take a slot, or any if none is given. */
  private int neediest(int slot) {
    int neediest = NOBODY;
    int most = 0;
    for (int host = 0; host < held.length; host++) {
      int lacking = quotas[host] - held[host];
      if (lacking > most && (slot == NOBODY || canTake(host, slot))) {
        neediest = host;
        most = lacking;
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
      inZone += i != slot && other != NOBODY && zones[other] == zones[host] ? 1 : 0;
    }
    return inZone < zoneLimit;
  }

  private void put(int host, int slot) {
    if (slots[slot] != NOBODY) {
      held[slots[slot]]--;
    }
    slots[slot] = host;
    held[host]++;
  }

  /**
   * Searches breadth-first for hosts of which each can take a slot of the next one, up to one with
   * a surplus, and moves these slots.
   */
  private boolean exchangeInChain(int poorest) {
    int[] lostSlot = new int[held.length];
    int[] taker = new int[held.length];
    Arrays.fill(taker, NOBODY);
    taker[poorest] = poorest;
    int[] queue = new int[held.length];
    queue[0] = poorest;
    int size = 1;
    for (int i = 0; i < size; i++) {
      int host = queue[i];
      for (int slot = 0; slot < slots.length; slot++) {
        int holder = slots[slot];
        if ((holder != NOBODY && taker[holder] != NOBODY) || !canTake(host, slot)) {
          continue;
        }
        if (isSurplus(holder)) {
          move(host, slot, taker, lostSlot);
          return true;
        }
        taker[holder] = host;
        lostSlot[holder] = slot;
        queue[size++] = holder;
      }
    }
    return false;
  }

  /** Moves slots from the end of a chain, as far as the moves before it have left them possible. */
  private void move(int last, int lastSlot, int[] taker, int[] lostSlot) {
    put(last, lastSlot);
    for (int host = last; taker[host] != host && canTake(taker[host], lostSlot[host]); ) {
      put(taker[host], lostSlot[host]);
      host = taker[host];
    }
  }

  /**
   * Orders the replicas of each partition so that each host has its part of the first ones, which
   * are asked first. No copy moves.
   */
  private void orderRows() {
    int[] first = new int[held.length];
    for (int start = 0; start < slots.length; start += replicas) {
      first[slots[start]]++;
    }
    boolean changed = true;
    for (int round = 0; changed && round < slots.length; round++) {
      changed = false;
      for (int start = 0; start < slots.length; start += replicas) {
        int least = start;
        for (int i = start + 1; i < start + replicas; i++) {
          least = excess(slots[i], first) < excess(slots[least], first) ? i : least;
        }
        int leader = slots[start];
        // A host takes over only if the two are closer to their parts afterwards.
        if (excess(leader, first) - excess(slots[least], first) > replicas) {
          first[leader]--;
          first[slots[least]]++;
          slots[start] = slots[least];
          slots[least] = leader;
          changed = true;
        }
      }
    }
  }

  /** How far the host is above its part of the first copies, times the number of replicas. */
  private int excess(int host, int[] first) {
    return first[host] * replicas - held[host];
  }
}
