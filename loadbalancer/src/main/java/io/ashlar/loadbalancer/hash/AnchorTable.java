package io.ashlar.loadbalancer.hash;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * A placement with equal shares in which any member can join or leave and no other keys move. Other
 * placements give up one of these properties.
 *
 * <p>In return, the owners depend on the order in which members joined and left. Two balancers
 * agree if both began with the same members and saw the same changes in the same order. All members
 * have the same weight.
 *
 * <h2>How it works</h2>
 *
 * There is a fixed number of seats, the capacity, and members occupy some of them. A key is hashed
 * to a seat. If the seat is empty, the key is hashed again, to one of the seats that were occupied
 * when this one became empty, and so on. A new member takes the seat that became empty last, so the
 * keys of that seat return to it. The expected number of steps is {@code 1 + ln(capacity /
 * members)}.
 *
 * <p>G. Mendelson and others, <i>AnchorHash: a scalable consistent hash</i>, IEEE/ACM Transactions
 * on Networking 29 (2021).
 *
 * @param <T> type of the members' values
 */
public final class AnchorTable<T> implements Placement<T> {
  private static final int MAX_SEATS = 1 << 24;

  private final List<KeyOwner<T>> members;
  private final Seats seats;

  /** The index of the member on each seat. The values of empty seats are not used. */
  private final int[] sitting;

  private AnchorTable(List<KeyOwner<T>> members, Seats seats, int[] sitting) {
    this.members = members;
    this.seats = seats;
    this.sitting = sitting;
  }

  /**
   * Creates a table without earlier changes.
   *
   * @param members at least one, with distinct ids and equal weights
   * @param capacity the highest number of members in the future, up to 16 million; with a capacity
   *     of twice the current number, a look-up takes 0.7 additional steps
   * @param <T> type of the members' values
   * @return the table; it uses 24 bytes for each seat
   * @throws IllegalArgumentException if there is no member, an id appears twice, weights differ, or
   *     the capacity is out of range
   */
  public static <T> AnchorTable<T> of(Collection<KeyOwner<T>> members, int capacity) {
    if (capacity < 1 || capacity > MAX_SEATS) {
      throw new IllegalArgumentException(
          "capacity=" + capacity + ", must be from 1 to " + MAX_SEATS);
    }
    return seated(members, new Seats(capacity), Map.of());
  }

  /**
   * Returns the table after a change of the members. Members that stay keep their keys. A new
   * member takes the place of the one that left last.
   *
   * @param changed all members from now on, at least one, with distinct ids and equal weights
   * @return a new table; this one does not change
   * @throws IllegalArgumentException if there is no member, an id appears twice, weights differ, or
   *     there are more members than seats
   */
  public AnchorTable<T> with(Collection<KeyOwner<T>> changed) {
    Map<String, Integer> places = new HashMap<>();
    for (int seat = 0; seat < sitting.length; seat++) {
      if (seats.isTaken(seat)) {
        places.put(members.get(sitting[seat]).id(), seat);
      }
    }
    return seated(changed, new Seats(seats), places);
  }

  private static <T> AnchorTable<T> seated(
      Collection<KeyOwner<T>> members, Seats seats, Map<String, Integer> places) {
    List<KeyOwner<T>> checked = KeyOwners.checked(members);
    check(checked, seats.capacity());
    Map<String, Integer> leaving = new HashMap<>(places);
    checked.forEach(member -> leaving.remove(member.id()));
    // In the order of their ids, so that all balancers make this change in the same way.
    leaving.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.reverseOrder()))
        .forEach(entry -> seats.leave(entry.getValue()));
    int[] sitting = new int[seats.capacity()];
    for (int index : KeyOwners.byId(checked)) {
      Integer seat = places.get(checked.get(index).id());
      sitting[seat == null ? seats.take() : seat] = index;
    }
    return new AnchorTable<>(checked, seats, sitting);
  }

  private static void check(List<? extends KeyOwner<?>> members, int capacity) {
    if (members.size() > capacity) {
      throw new IllegalArgumentException(
          "members=" + members.size() + ", must be <= capacity=" + capacity);
    }
    double[] weights = members.stream().mapToDouble(KeyOwner::weight).distinct().toArray();
    if (weights.length > 1) {
      throw new IllegalArgumentException(
          "weights=" + Arrays.toString(weights) + ", must be equal here");
    }
  }

  @Override
  public List<KeyOwner<T>> members() {
    return members;
  }

  @Override
  public int ownerIndex(long keyHash) {
    return sitting[seats.of(keyHash)];
  }

  /**
   * {@inheritDoc}
   *
   * <p>The keys of an unavailable member are spread over all others.
   */
  @Override
  public int ownerIndex(long keyHash, IntPredicate available) {
    return KeyOwners.rehash(this, keyHash, available);
  }
}
