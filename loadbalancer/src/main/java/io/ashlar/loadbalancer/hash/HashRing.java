package io.ashlar.loadbalancer.hash;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A consistent-hash ring of 2^64 positions on which each member has the same number of points
 * (virtual nodes). A key belongs to the member with the nearest point at or after the key's hash;
 * after the highest position the ring continues with the lowest. If a member leaves, its keys go to
 * its neighbors and no other key moves. Immutable.
 *
 * <h2>Shares</h2>
 *
 * The arcs between points have random lengths. With {@code V} points for each member, shares differ
 * from the mean by about {@code 1/sqrt(V)}: 8% for 150 points, and 21% for the largest of a hundred
 * members. {@link RingSvg} draws the shares of your members.
 *
 * <h2>Weights</h2>
 *
 * A weight does not change the number of points. It divides distances instead: a key belongs to the
 * member with the least {@code distance / weight}. The distances to the next points of different
 * members are independent and close to exponentially distributed, so members win in proportion to
 * their weights. This has two advantages over points in proportion to the weight. No unit has to be
 * chosen that suits all members, so a change of one member never moves the points of others. And a
 * member of weight 65,535 needs as little memory as one of weight 1. The idea is the weighted
 * distributed hash table of Schindelhauer and Schomaker (SPAA 2005).
 *
 * <p>The price is a longer lookup: the number of points examined is roughly the largest weight
 * divided by the mean weight. With equal weights that is one.
 *
 * <h2>Positions</h2>
 *
 * Point number {@code i} is the {@link Murmur3#hash64(byte[]) hash} of the id's UTF-8 bytes, a zero
 * byte, and {@code i} in four bytes, little-endian. It depends on nothing else, in particular not
 * on the order of the members. The zero byte and the fixed length separate point 23 of {@code
 * name1} from point 3 of {@code name12}.
 *
 * <h2>Lookup</h2>
 *
 * Points are spread evenly, so their highest bits nearly determine their rank. For each value of
 * these bits the ring stores where its points begin. On average one point lies there, and a lookup
 * compares one or two numbers instead of searching a tree. The same table sorts the points while
 * the ring is built.
 *
 * @param <T> type of the members' values
 */
public final class HashRing<T> implements Placement<T> {
  /**
   * The default number of points per member, which gives shares a standard deviation of about 8% of
   * the mean.
   */
  public static final int DEFAULT_POINTS = 150;

  private static final int MAX_POINTS = 1 << 24;

  private final List<KeyOwner<T>> members;

  /** Sorted as unsigned numbers, followed by a sentinel that no hash exceeds. */
  private final long[] points;

  /** Member index of each point; the sentinel has the owner of the first point. */
  private final int[] owners;

  /** For each value of a hash's highest bits, the first point that has it, or a higher one. */
  private final int[] starts;

  private final int shift;

  /** Number of members with points. */
  private final int membersWithPoints;

  /** The reciprocal of each member's weight; null if all weights are equal. */
  private final double @Nullable [] scales;

  private final double minScale;

  /**
   * Sorts points. If several have the same position, the first one in the arrays owns it.
   *
   * @param members the members, already validated
   * @param unsorted points in any order
   * @param unsortedOwners their owners
   * @param scales factors for the distances to each member's points, or null for none
   */
  HashRing(
      List<KeyOwner<T>> members,
      long[] unsorted,
      int[] unsortedOwners,
      double @Nullable [] scales) {
    int size = unsorted.length;
    this.members = members;
    this.shift = Math.min(Long.numberOfLeadingZeros(size - 1L), 63);
    this.starts = starts(unsorted, shift);
    this.points = new long[size + 1];
    this.owners = new int[size + 1];
    int[] filled = new int[starts.length];
    for (int i = 0; i < size; i++) {
      int bucket = (int) (unsorted[i] >>> shift);
      int at = starts[bucket] + filled[bucket]++;
      while (at > starts[bucket] && Long.compareUnsigned(points[at - 1], unsorted[i]) > 0) {
        points[at] = points[at - 1];
        owners[at] = owners[at - 1];
        at--;
      }
      points[at] = unsorted[i];
      owners[at] = unsortedOwners[i];
    }
    points[size] = -1;
    owners[size] = owners[0];
    this.membersWithPoints = (int) Arrays.stream(unsortedOwners).distinct().count();
    this.scales = scales;
    this.minScale = scales == null ? 1 : Arrays.stream(scales).min().orElseThrow();
  }

  private static int[] starts(long[] unsorted, int shift) {
    int[] starts = new int[(1 << (64 - shift)) + 1];
    for (long point : unsorted) {
      starts[(int) (point >>> shift) + 1]++;
    }
    Arrays.parallelPrefix(starts, Integer::sum);
    return starts;
  }

  /**
   * Creates a ring.
   *
   * @param members at least one with a weight above 0, with distinct ids, in any order
   * @param pointsPerMember number of points of each member with a weight above 0, at least 1;
   *     usually {@link #DEFAULT_POINTS}. All members together have at most 16 million
   * @param <T> type of the members' values
   * @return the ring; it uses 16 to 20 bytes for each point
   * @throws IllegalArgumentException if there is no member with a weight, an id appears twice, or
   *     the number of points is out of range
   */
  public static <T> HashRing<T> of(Collection<KeyOwner<T>> members, int pointsPerMember) {
    List<KeyOwner<T>> checked = KeyOwners.checked(members);
    if (pointsPerMember < 1) {
      throw new IllegalArgumentException("pointsPerMember=" + pointsPerMember + ", must be >= 1");
    }
    double[] weights =
        checked.stream().mapToDouble(KeyOwner::weight).filter(weight -> weight > 0).toArray();
    long[] points = new long[checkedTotal((long) weights.length * pointsPerMember)];
    int[] owners = new int[points.length];
    int next = 0;
    for (int index : KeyOwners.byId(checked)) {
      PointKey key = new PointKey(checked.get(index).id());
      for (int i = 0; i < pointsPerMember && checked.get(index).weight() > 0; i++) {
        points[next] = key.point(i);
        owners[next++] = index;
      }
    }
    boolean hasEqualWeights = Arrays.stream(weights).distinct().count() == 1;
    double[] scales =
        hasEqualWeights
            ? null
            : checked.stream().mapToDouble(member -> 1 / member.weight()).toArray();
    return new HashRing<>(checked, points, owners, scales);
  }

  /** Returns the number of points as an int, or throws if it exceeds the maximum. */
  static int checkedTotal(long total) {
    if (total > MAX_POINTS) {
      throw new IllegalArgumentException("points=" + total + ", must be <= " + MAX_POINTS);
    }
    return (int) total;
  }

  @Override
  public List<KeyOwner<T>> members() {
    return members;
  }

  @Override
  public int ownerIndex(long keyHash) {
    return scales == null ? owners[pointAt(keyHash)] : closest(keyHash, scales, index -> true);
  }

  /**
   * {@inheritDoc}
   *
   * <p>The result is the owner on a ring without the unavailable members. Their keys spread over
   * many others.
   */
  @Override
  public int ownerIndex(long keyHash, IntPredicate available) {
    return scales == null ? next(keyHash, available) : closest(keyHash, scales, available);
  }

  /** Returns the owner of the next point of an available member. */
  private int next(long keyHash, IntPredicate available) {
    int start = pointAt(keyHash);
    int rejected = -1;
    for (int i = start; i < start + size(); i++) {
      int owner = owners[i < size() ? i : i - size()];
      if (owner != rejected && available.test(owner)) {
        return owner;
      }
      rejected = owner;
    }
    return -1;
  }

  /** Returns the available member with the least distance for its weight. */
  private int closest(long keyHash, double[] scales, IntPredicate available) {
    int start = pointAt(keyHash);
    int best = -1;
    double minDistance = Double.POSITIVE_INFINITY;
    for (int i = start; i < start + size(); i++) {
      int rank = i < size() ? i : i - size();
      double distance = unsigned(points[rank] - keyHash);
      if (distance * minScale >= minDistance) {
        break; // all other points are farther away
      }
      double scaled = distance * scales[owners[rank]];
      if (scaled < minDistance && available.test(owners[rank])) {
        best = owners[rank];
        minDistance = scaled;
      }
    }
    return best;
  }

  private static double unsigned(long bits) {
    return bits >= 0 ? bits : 2.0 * (bits >>> 1 | (bits & 1));
  }

  /**
   * Returns all members in the order in which they would own a key: first its {@link #owner}, then
   * the owner if the first one were not there, and so on. To place three replicas, use the first
   * three members.
   *
   * @param keyHash hash of the key
   * @return every member with a weight above 0 once; computed while it is iterated
   */
  public Iterable<T> successors(long keyHash) {
    return () -> new Successors(keyHash);
  }

  /**
   * Returns the rank of the first point at or after a hash. Beyond the last point, it returns the
   * rank of the sentinel, which stands for the first point.
   */
  private int pointAt(long keyHash) {
    int at = starts[(int) (keyHash >>> shift)];
    while (Long.compareUnsigned(points[at], keyHash) < 0) {
      at++;
    }
    return at;
  }

  /** Returns the number of points. */
  int size() {
    return points.length - 1;
  }

  /** Returns a point by its rank. */
  long point(int rank) {
    return points[rank];
  }

  private final class Successors implements Iterator<T> {
    private final boolean[] returned = new boolean[members.size()];
    private final long keyHash;
    private int left = membersWithPoints;

    Successors(long keyHash) {
      this.keyHash = keyHash;
    }

    @Override
    public boolean hasNext() {
      return left > 0;
    }

    @Override
    public T next() {
      if (left == 0) {
        throw new NoSuchElementException("all " + membersWithPoints + " members were returned");
      }
      int owner = ownerIndex(keyHash, index -> !returned[index]);
      returned[owner] = true;
      left--;
      return members.get(owner).value();
    }
  }

  /** The bytes whose hashes are a member's points. */
  private static final class PointKey {
    private final byte[] bytes;

    PointKey(String id) {
      byte[] name = id.getBytes(StandardCharsets.UTF_8);
      bytes = Arrays.copyOf(name, name.length + 1 + Integer.BYTES);
    }

    long point(int number) {
      for (int i = 0; i < Integer.BYTES; i++) {
        bytes[bytes.length - Integer.BYTES + i] = (byte) (number >>> (8 * i));
      }
      return Murmur3.hash64(bytes);
    }
  }
}
