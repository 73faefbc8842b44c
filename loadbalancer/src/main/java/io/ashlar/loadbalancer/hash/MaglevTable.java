package io.ashlar.loadbalancer.hash;

import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A table of slots, each of which belongs to a member. The hash of a key determines its slot. A
 * lookup takes one multiplication and one read.
 *
 * <p>Each member has its own order of preference for the slots: it begins at an offset and
 * continues in steps of a fixed length, which reach every slot because their number is prime. The
 * members take turns, and each takes the first free slot in its order. So shares differ by at most
 * one slot. The orders do not change when a member leaves, so most slots keep their owners. With a
 * hundred members and 65,537 slots, half a percent of the other keys move, and with ten times as
 * many slots a tenth of a percent. A member's number of turns is proportional to its weight.
 *
 * <p>D. Eisenbud and others, <i>Maglev</i>, NSDI 2016, section 3.4.
 *
 * @param <T> type of the members' values
 */
public final class MaglevTable<T> implements Placement<T> {
  /** The default number of slots, for up to a few hundred members. */
  public static final int DEFAULT_SLOTS = 65_537;

  private static final int MAX_SLOTS = 100_000_000;

  private final List<KeyOwner<T>> members;
  private final int[] owners;

  private MaglevTable(List<KeyOwner<T>> members, int[] owners) {
    this.members = members;
    this.owners = owners;
  }

  /**
   * Creates a table.
   *
   * @param members at least one, with distinct ids; their order does not matter
   * @param slots a prime number up to 100 million, at least the number of members; with a hundred
   *     times as many slots as members, shares differ by less than one percent. Usually {@link
   *     #DEFAULT_SLOTS}
   * @param <T> type of the members' values
   * @return the table; it uses 4 bytes for each slot
   * @throws IllegalArgumentException if there is no member, an id appears twice, or the number of
   *     slots is too small, too large or not prime
   */
  public static <T> MaglevTable<T> of(Collection<KeyOwner<T>> members, int slots) {
    List<KeyOwner<T>> checked = KeyOwners.checked(members);
    if (slots < checked.size() || slots > MAX_SLOTS) {
      throw new IllegalArgumentException(
          "slots=" + slots + ", must be from " + checked.size() + " to " + MAX_SLOTS);
    }
    if (!BigInteger.valueOf(slots).isProbablePrime(50)) {
      throw new IllegalArgumentException("slots=" + slots + ", must be prime");
    }
    return new MaglevTable<>(checked, new TableBuilder(checked, slots).build());
  }

  @Override
  public List<KeyOwner<T>> members() {
    return members;
  }

  @Override
  public int ownerIndex(long keyHash) {
    return owners[KeyOwners.reduce(keyHash, owners.length)];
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

  /** Distributes the slots. Members are in the order of their ids. */
  private static final class TableBuilder {
    private final int slots;
    private final int[] players;
    private final int[] positions;
    private final int[] steps;

    /**
     * Each member's turns for each round, at most one, and the fractions saved from earlier rounds.
     */
    private final double[] turnsPerRound;

    private final double[] credit;

    /** A bit for each slot that is taken: small enough for the processor's cache. */
    private final long[] taken;

    TableBuilder(List<? extends KeyOwner<?>> members, int slots) {
      this.slots = slots;
      this.taken = new long[(slots >> 6) + 1];
      players = KeyOwners.byId(members);
      positions = new int[players.length];
      steps = new int[players.length];
      turnsPerRound = new double[players.length];
      credit = new double[players.length];
      double maxWeight = members.stream().mapToDouble(KeyOwner::weight).max().orElseThrow();
      for (int player = 0; player < players.length; player++) {
        KeyOwner<?> member = members.get(players[player]);
        long hash = Murmur3.hash64(member.id());
        positions[player] = KeyOwners.reduce(hash, slots);
        steps[player] = 1 + KeyOwners.reduce(Murmur3.mix(hash), slots - 1);
        turnsPerRound[player] = member.weight() / maxWeight;
      }
    }

    int[] build() {
      int[] owners = new int[slots];
      int left = slots;
      while (true) {
        for (int player = 0; player < players.length; player++) {
          credit[player] += turnsPerRound[player];
          if (credit[player] >= 1) {
            credit[player]--;
            owners[take(player)] = players[player];
            if (--left == 0) {
              return owners;
            }
          }
        }
      }
    }

    private int take(int player) {
      int step = steps[player];
      int slot = positions[player];
      while ((taken[slot >> 6] & 1L << slot) != 0) {
        slot += step;
        slot -= slot >= slots ? slots : 0;
      }
      taken[slot >> 6] |= 1L << slot;
      positions[player] = slot;
      return slot;
    }
  }
}
