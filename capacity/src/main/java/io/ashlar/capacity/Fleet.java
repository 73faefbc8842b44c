package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;

/**
 * Calculates how many machines a load requires. Each method divides a load by the capacity of one
 * machine and rounds up, see {@link #whole}. More than 2^53 machines are rejected.
 *
 * <p>Requests, storage and bandwidth each require a number of servers. If the same servers provide
 * all three, the largest number decides.
 */
public final class Fleet {
  /**
   * A quotient that exceeds an integer by less than this share is that integer: 0.7 * 1,000 / 1 is
   * 700.0000000001 in some orders of evaluation, and no load is known to nine digits.
   */
  private static final double NOISE = 1e-9;

  /** Keeps the tolerance from exceeding whole units in numbers above a billion. */
  private static final double MAX_NOISE = 1e-3;

  /** Up to here, a double holds every integer. */
  private static final long MAX_MACHINES = 1L << 53;

  private Fleet() {}

  /**
   * Rounds up to whole machines, but ignores floating-point error. For example, 700.0000000001
   * becomes 700.
   *
   * @param machines a quotient, finite
   * @return the next integer, unless the excess over an integer is below a billionth of the value
   *     and below 0.001
   */
  public static double whole(double machines) {
    double noise = Math.min(Math.abs(Checks.finite("machines", machines)) * NOISE, MAX_NOISE);
    return Math.ceil(machines - noise) + 0.0; // never -0.0
  }

  /**
   * Returns how many servers a load requires if each may run at its limit. Use a limit that was
   * measured while response times were still good.
   *
   * @param load load at the peak
   * @param limit maximum throughput of one server, above zero
   * @return the number of servers
   */
  public static long servers(Rate load, Rate limit) {
    return count(load.dividedBy(limit));
  }

  /**
   * Returns how many servers a load requires at a target utilization.
   *
   * @param load load at the peak
   * @param limit maximum throughput of one server, above zero
   * @param target utilization to stay below, above 0 and less than 100%: at 100% a queue grows
   *     without bound
   * @return the number of servers
   */
  public static long servers(Rate load, Rate limit, Percent target) {
    return count(load.dividedBy(limit), target);
  }

  /**
   * Returns how many servers are needed to store an amount of data if each may be filled
   * completely.
   *
   * @param data all data, including its replicas; see {@link Storage#needed}
   * @param limit usable storage of one server, above zero
   * @return the number of servers
   */
  public static long servers(DataSize data, DataSize limit) {
    return count(data.dividedBy(limit));
  }

  /**
   * Returns how many servers are needed to store an amount of data at a target utilization.
   *
   * @param data all data, including its replicas; see {@link Storage#needed}
   * @param limit usable storage of one server, above zero
   * @param target share of each server's storage to fill, above 0 and less than 100%
   * @return the number of servers
   */
  public static long servers(DataSize data, DataSize limit, Percent target) {
    return count(data.dividedBy(limit), target);
  }

  /**
   * Returns how many servers are needed to provide a bandwidth if each may run at its limit.
   *
   * @param bandwidth bandwidth at the peak
   * @param limit maximum bandwidth of one server, above zero
   * @return the number of servers
   */
  public static long servers(DataRate bandwidth, DataRate limit) {
    return count(bandwidth.dividedBy(limit));
  }

  /**
   * Returns how many servers are needed to provide a bandwidth at a target utilization.
   *
   * @param bandwidth bandwidth at the peak
   * @param limit maximum bandwidth of one server, above zero
   * @param target utilization to stay below, above 0 and less than 100%
   * @return the number of servers
   */
  public static long servers(DataRate bandwidth, DataRate limit, Percent target) {
    return count(bandwidth.dividedBy(limit), target);
  }

  /**
   * Returns how many machines are needed to handle the load even after one availability zone fails.
   * Each zone gets the same number.
   *
   * @param machines machines that the load needs, not negative
   * @param zones at least 2
   * @return the total number of machines in all zones
   * @throws IllegalArgumentException if an argument is out of range
   */
  public static long withSpareZone(long machines, int zones) {
    Checks.count("machines", machines, 0, MAX_MACHINES);
    Checks.count("zones", zones, 2, Integer.MAX_VALUE);
    long perZone = Math.ceilDiv(machines, zones - 1);
    return perZone * zones;
  }

  /**
   * Returns how many read replicas a database needs behind a cache.
   *
   * @param reads reads at the peak, before the cache
   * @param hitRatio share of them that hit the cache, at most 100%; 0% without a cache
   * @param limit reads per second of one replica
   * @return the number of replicas
   */
  public static long databaseReplicas(Rate reads, Percent hitRatio, Rate limit) {
    return servers(reads.times(hitRatio.rest().fraction()), limit);
  }

  /**
   * Returns how many primaries, and so shards, a database needs. There is no hit ratio parameter,
   * because a cache does not reduce the write load.
   *
   * @param writes writes at the peak
   * @param limit writes per second of one primary
   * @return the number of primaries
   */
  public static long databasePrimaries(Rate writes, Rate limit) {
    return servers(writes, limit);
  }

  /**
   * Returns how many cache nodes hold the working set.
   *
   * @param data all data that is read through the cache, without replicas
   * @param hotShare fraction of the data that receives most requests, at most 100%
   * @param node usable memory per node, above zero
   * @return the number of nodes
   */
  public static long cacheNodes(DataSize data, Percent hotShare, DataSize node) {
    if (hotShare.fraction() > 1) {
      throw new IllegalArgumentException("hotShare=" + hotShare + ", must be at most 100 %");
    }
    return count(data.times(hotShare.fraction()).dividedBy(node));
  }

  private static long count(double fullyUsedMachines, Percent target) {
    double share = target.fraction();
    if (!(share > 0 && share < 1)) {
      throw new IllegalArgumentException(
          "target="
              + target
              + ", must be above 0 % and less than 100 %: a fully used server has no headroom,"
              + " so its queue grows without bound or its disk overflows");
    }
    return count(fullyUsedMachines / share);
  }

  private static long count(double machines) {
    return (long) Checks.between("machines", whole(machines), 0, MAX_MACHINES);
  }
}
