package io.ashlar.capacity.queueing;

import io.ashlar.capacity.internal.Checks;

/**
 * Erlang's formulas (1917) for a group of identical servers and random arrivals.
 *
 * <p>The <em>offered load</em> is the arrival rate times the mean service time: the number of
 * servers that would be busy on average if there were enough of them. Its unit is the erlang.
 *
 * <h2>No factorials</h2>
 *
 * <p>The textbook formula divides {@code a^c / c!} by a sum of such terms, which overflows a double
 * beyond 170 servers. Here the blocking probability is computed by a recurrence over the number of
 * servers: {@code B(0) = 1} and {@code B(k) = a B(k-1) / (k + a B(k-1))}. Each step damps the
 * rounding errors of those before, so the result is good to 12 digits for a million servers, at
 * about 3 ns a server. See Jagerman, Some Properties of the Erlang Loss Function (1974).
 */
public final class Erlang {
  /**
   * The relative amount by which a probability may exceed a limit and still count as meeting it.
   * This allows for floating-point rounding errors.
   */
  private static final double ROUNDING_TOLERANCE = 1e-12;

  private Erlang() {}

  /**
   * {@return the probability that an arrival finds all servers busy and is lost (Erlang B)}
   *
   * @param servers at least 0
   * @param load offered load in erlangs, not negative
   */
  public static double blocking(int servers, double load) {
    ArgumentChecks.servers(servers, 0);
    Checks.notNegative("load", load);
    double blocking = 1;
    for (int k = 1; k <= servers; k++) {
      blocking = nextBlocking(blocking, k, load);
    }
    return blocking;
  }

  /**
   * Returns the probability that an arrival finds all servers busy and waits (Erlang C).
   *
   * @param servers at least 1
   * @param load offered load in erlangs, not negative
   * @return the probability; 1 if the load is not below the number of servers
   */
  public static double waiting(int servers, double load) {
    ArgumentChecks.servers(servers, 1);
    return waiting(servers, load, blocking(servers, load));
  }

  /**
   * Returns how many servers are needed to keep the blocking probability at or below a limit.
   *
   * @param load offered load in erlangs, not negative
   * @param maxBlocking highest probability of a loss, above 0
   * @return the smallest number of servers
   */
  public static int serversForBlocking(double load, double maxBlocking) {
    Checks.notNegative("load", load);
    ArgumentChecks.probability("maxBlocking", maxBlocking);
    double blocking = 1;
    int servers = 0;
    while (blocking > maxBlocking * (1 + ROUNDING_TOLERANCE)) {
      servers = incrementServers(servers, load);
      blocking = nextBlocking(blocking, servers, load);
    }
    return servers;
  }

  /**
   * Returns how many servers keep the share of arrivals that wait at or below a limit.
   *
   * @param load offered load in erlangs, not negative
   * @param maxWaiting highest probability of a wait, above 0
   * @return the smallest number of servers, at least 1
   */
  public static int serversForWaiting(double load, double maxWaiting) {
    Checks.notNegative("load", load);
    ArgumentChecks.probability("maxWaiting", maxWaiting);
    double blocking = 1;
    int servers = 0;
    do {
      servers = incrementServers(servers, load);
      blocking = nextBlocking(blocking, servers, load);
    } while (waiting(servers, load, blocking) > maxWaiting * (1 + ROUNDING_TOLERANCE));
    return servers;
  }

  /**
   * Returns the offered load at which the servers have the given blocking probability.
   *
   * @param servers at least 1
   * @param blocking probability of a loss, above 0 and below 1
   * @return the offered load in erlangs, to 12 digits
   */
  public static double loadForBlocking(int servers, double blocking) {
    ArgumentChecks.servers(servers, 1);
    ArgumentChecks.probability("blocking", blocking);
    if (blocking == 1) {
      throw new IllegalArgumentException(
          "blocking=1.0, must be below 1: no finite load blocks every request");
    }
    double low = 0;
    // The servers carry less than one erlang each: load * (1 - blocking) < servers.
    double high = servers / (1 - blocking);
    while (high - low > 1e-13 * high + Double.MIN_NORMAL) {
      double middle = (low + high) / 2;
      if (blocking(servers, middle) < blocking) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return high;
  }

  static double nextBlocking(double blocking, int servers, double load) {
    return load * blocking / (servers + load * blocking);
  }

  /** {@return Erlang C from Erlang B of the same servers and load} */
  static double waiting(int servers, double load, double blocking) {
    double utilization = load / servers;
    return utilization >= 1 ? 1 : blocking / (1 - utilization * (1 - blocking));
  }

  static int incrementServers(int servers, double load) {
    if (servers == ArgumentChecks.MAX_SIZE || load > ArgumentChecks.MAX_SIZE) {
      throw new IllegalArgumentException(
          "load="
              + load
              + " erlangs, but a search ends at "
              + ArgumentChecks.MAX_SIZE
              + " servers");
    }
    return servers + 1;
  }
}
