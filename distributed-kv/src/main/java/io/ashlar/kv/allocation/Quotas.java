package io.ashlar.kv.allocation;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * How many replicas each host should hold: its share by weight, within what its zone may hold.
 *
 * <p>A partition's replicas are spread across zones, so a heavily weighted zone may not get its
 * full share. The excess is divided among the other zones.
 */
public final class Quotas {
  private static final int BISECTIONS = 100;
  private static final double ROUNDING_TOLERANCE = 1e-6;

  private final double[] weights;
  final int partitions;
  final int replicas;

  /** The zone of each host, as a number from 0. */
  final int[] zones;

  /** How many replicas of one partition a zone may hold. */
  final int zoneLimit;

  private final int zoneCount;

  /** Creates the quotas of hosts, which are numbered by their position in the list. */
  public <H> Quotas(
      List<H> hosts,
      Function<H, String> zoneOf,
      ToDoubleFunction<H> weightOf,
      int partitions,
      int replicas) {
    this.partitions = partitions;
    this.replicas = replicas;
    weights = hosts.stream().mapToDouble(weightOf).toArray();
    List<String> zoneNames = hosts.stream().map(zoneOf).distinct().sorted().toList();
    zones = hosts.stream().map(zoneOf).mapToInt(zoneNames::indexOf).toArray();
    zoneCount = zoneNames.size();
    int limit = 1;
    while (IntStream.of(zoneCaps(limit)).sum() < partitions * replicas) {
      limit++;
    }
    zoneLimit = limit;
  }

  /** Returns how many replicas each zone can hold if it may hold this many of one partition. */
  private int[] zoneCaps(int limit) {
    int[] caps = new int[zoneCount];
    for (int host = 0; host < zones.length; host++) {
      int zone = zones[host];
      caps[zone] += weights[host] > 0 && caps[zone] < limit * partitions ? partitions : 0;
    }
    return caps;
  }

  /**
   * Returns the quotas, which add up to all replicas.
   *
   * @param held how many replicas each host holds now. Shares are rounded in favor of the current
   *     holders, so that fewer replicas move
   */
  int[] compute(int[] held) {
    int[] caps = zoneCaps(zoneLimit);
    int[] heldByZone = new int[zoneCount];
    for (int host = 0; host < zones.length; host++) {
      heldByZone[zones[host]] += held[host];
    }
    int total = partitions * replicas;
    int[] zoneQuotas = roundShares(zoneShares(caps, total), total, caps, heldByZone);
    int[] quotas = new int[zones.length];
    for (int zone = 0; zone < zoneCount; zone++) {
      int chosen = zone;
      int[] hosts = IntStream.range(0, zones.length).filter(i -> zones[i] == chosen).toArray();
      double level = level(hosts, zoneQuotas[zone]);
      double[] shares = IntStream.of(hosts).mapToDouble(i -> share(i, level)).toArray();
      int[] hostCaps = IntStream.of(hosts).map(i -> weights[i] > 0 ? partitions : 0).toArray();
      int[] heldHere = IntStream.of(hosts).map(i -> held[i]).toArray();
      int[] rounded = roundShares(shares, zoneQuotas[zone], hostCaps, heldHere);
      for (int i = 0; i < hosts.length; i++) {
        quotas[hosts[i]] = rounded[i];
      }
    }
    return quotas;
  }

  private double share(int host, double level) {
    return Math.min(partitions, level * weights[host]);
  }

  /**
   * Returns the <i>level</i>, in replicas per unit of weight, at which the hosts together hold
   * {@code total} replicas.
   */
  private double level(int[] hosts, int total) {
    return bisect(total, level -> IntStream.of(hosts).mapToDouble(i -> share(i, level)).sum());
  }

  private double[] zoneShares(int[] caps, int total) {
    double level = bisect(total, candidate -> Arrays.stream(sharesAt(candidate, caps)).sum());
    return sharesAt(level, caps);
  }

  private double[] sharesAt(double level, int[] caps) {
    double[] shares = new double[zoneCount];
    for (int host = 0; host < zones.length; host++) {
      shares[zones[host]] += share(host, level);
    }
    Arrays.setAll(shares, zone -> Math.min(caps[zone], shares[zone]));
    return shares;
  }

  /** Finds the least level at which a rising function reaches a total. */
  private double bisect(int total, DoubleUnaryOperator held) {
    double low = 0;
    double lightest = Arrays.stream(weights).filter(weight -> weight > 0).min().orElse(1);
    double high = partitions / lightest;
    for (int i = 0; i < BISECTIONS; i++) {
      double middle = (low + high) / 2;
      if (held.applyAsDouble(middle) < total) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return high;
  }

  /** Rounds shares to whole numbers with a given sum. */
  private static int[] roundShares(double[] shares, int total, int[] caps, int[] held) {
    int[] rounded =
        Arrays.stream(shares).mapToInt(share -> (int) (share + ROUNDING_TOLERANCE)).toArray();
    int left = total - IntStream.of(rounded).sum();
    Comparator<Integer> order =
        Comparator.<Integer>comparingInt(i -> held[i] > rounded[i] ? 0 : 1)
            .thenComparingDouble(i -> rounded[i] - shares[i]);
    int[] candidates =
        IntStream.range(0, shares.length)
            .filter(i -> rounded[i] < caps[i])
            .boxed()
            .sorted(order)
            .mapToInt(Integer::intValue)
            .toArray();
    for (int i = 0; i < left; i++) {
      rounded[candidates[i]]++;
    }
    return rounded;
  }
}
