package io.ashlar.capacity.planner.expression;

import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.Percent;
import io.ashlar.capacity.PercentileEstimator;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.ZipfTraffic;
import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.internal.Seconds;
import io.ashlar.capacity.queueing.Erlang;
import io.ashlar.capacity.reliability.Availability;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The functions of a model, which compute in base units. */
public enum Function {
  CEIL("x:any step:same?", "rounds up to a whole number, or to a multiple of the step") {
    @Override
    double value(double[] a) {
      return Fleet.whole(a[0] / step(a, 1)) * step(a, 1);
    }
  },
  FLOOR("x:any step:same?", "rounds down to a whole number, or to a multiple of the step") {
    @Override
    double value(double[] a) {
      return (0 - Fleet.whole(-a[0] / step(a, 1))) * step(a, 1);
    }
  },
  ROUND("x:any step:same?", "rounds to the nearest whole number, or multiple of the step") {
    @Override
    double value(double[] a) {
      return (0 - Fleet.whole(-a[0] / step(a, 1) - 0.5)) * step(a, 1);
    }
  },
  SIGNIFICANT("x:any digits:plain unit:same?", "rounds to a number of significant digits") {
    @Override
    double value(double[] a) {
      if (!(a[1] >= 1 && a[1] <= 15)) {
        throw new ExpressionException("significant: digits is " + a[1] + ", must be 1 to 15");
      }
      MathContext digits = new MathContext((int) a[1], RoundingMode.HALF_UP);
      return BigDecimal.valueOf(a[0] / step(a, 2)).round(digits).doubleValue() * step(a, 2);
    }
  },
  MIN("x:any y:same...", "returns the smallest") {
    @Override
    double value(double[] a) {
      double min = a[0];
      for (double value : a) {
        min = Math.min(min, value);
      }
      return min;
    }
  },
  MAX("x:any y:same...", "returns the largest") {
    @Override
    double value(double[] a) {
      double max = a[0];
      for (double value : a) {
        max = Math.max(max, value);
      }
      return max;
    }
  },
  AVERAGE_RATE("users:plain requests_per_day:plain", "load over a day: users x requests / 86,400") {
    @Override
    double value(double[] a) {
      return a[0] * a[1] / 86_400;
    }
  },
  PEAK_RATE(
      "users:plain requests_per_day:plain peak_factor:plain",
      "load at the peak: users x requests / 86,400 x factor") {
    @Override
    double value(double[] a) {
      if (a[2] < 1) {
        throw new ExpressionException("peak_rate: peak_factor is " + a[2] + ", must be at least 1");
      }
      return a[0] * a[1] / 86_400 * a[2];
    }
  },
  TRANSACTIONS("queries:rate queries_per_transaction:plain", "transactions per second (TPS)") {
    @Override
    double value(double[] a) {
      return a[0] / notZero("queries_per_transaction", a[1]);
    }
  },
  IN_FLIGHT("rate:rate time:time", "requests in flight, by Little's law") {
    @Override
    double value(double[] a) {
      return a[0] * a[1];
    }
  },
  THROUGHPUT("in_flight:plain time:time", "rate that requests in flight allow, by Little's law") {
    @Override
    double value(double[] a) {
      return a[0] / notZero("time", a[1]);
    }
  },
  RESPONSE_TIME("in_flight:plain rate:rate", "mean time of a request, by Little's law") {
    @Override
    double value(double[] a) {
      return a[0] / notZero("rate", a[1]);
    }
  },
  BANDWIDTH("rate:rate size:size", "traffic of transfers of a size") {
    @Override
    double value(double[] a) {
      return a[0] * a[1];
    }
  },
  STORAGE(
      "written:any kept:time copies:plain growth_per_year:plain?",
      "data that is kept, with its replicas; the traffic may grow from year to year") {
    @Override
    double value(double[] a) {
      double years = a[1] / YEAR;
      double growth = a.length > 3 ? a[3] : 0;
      double lastRate = Math.pow(1 + growth, Math.floor(years));
      double sum = growth == 0 ? years : (lastRate - 1) / growth + (years % 1) * lastRate;
      return a[0] * YEAR * sum * a[2];
    }

    @Override
    Dimension dimension(List<Quantity> arguments) {
      Dimension written = arguments.get(0).dimension();
      if (!written.sameMeasures(Dimension.BANDWIDTH)) {
        throw new ExpressionException(
            "storage: written must be "
                + Dimension.BANDWIDTH.describe()
                + ", not "
                + written.describe());
      }
      return Dimension.BYTES;
    }
  },
  SERVERS(
      "load:any limit:same target_utilization:share?",
      "machines that carry a load, each up to its limit or to a share of it") {
    @Override
    double value(double[] a) {
      return Fleet.whole(a[0] / notZero("limit", a[1]) / target(a, 2));
    }
  },
  DATABASE_REPLICAS(
      "reads:rate hit_ratio:share limit:rate target_utilization:share?",
      "read replicas of a database behind a cache") {
    @Override
    double value(double[] a) {
      return Fleet.whole(a[0] * (1 - a[1]) / notZero("limit", a[2]) / target(a, 3));
    }
  },
  DATABASE_PRIMARIES(
      "writes:rate limit:rate target_utilization:share?",
      "primaries, and so shards, of a database") {
    @Override
    double value(double[] a) {
      return Fleet.whole(a[0] / notZero("limit", a[1]) / target(a, 2));
    }
  },
  CACHE_SIZE("data:size hot_share:share", "memory for the working set") {
    @Override
    double value(double[] a) {
      return a[0] * a[1];
    }
  },
  CACHE_NODES("data:size hot_share:share node:size", "cache nodes that hold the working set") {
    @Override
    double value(double[] a) {
      return Fleet.whole(a[0] * a[1] / notZero("node", a[2]));
    }
  },
  WITH_SPARE_ZONE(
      "machines:plain zones:count", "machines in equal zones, enough after the loss of one zone") {
    @Override
    double value(double[] a) {
      return Fleet.withSpareZone((long) Fleet.whole(a[0]), (int) a[1]);
    }
  },
  ACCUMULATED(
      "rate:any kept:time?",
      "the sum of a rate from the start to the end of each month; older data expires") {
    @Override
    double value(double[] a) {
      return a[0]; // Evaluator and the forecast, which know the months, multiply it by the time.
    }

    @Override
    Dimension dimension(List<Quantity> arguments) {
      Dimension rate = arguments.get(0).dimension();
      if (rate.measures().getOrDefault("s", 0) != -1) {
        throw new ExpressionException(
            "accumulated: rate must be a quantity per time, not " + rate.describe());
      }
      return rate.times(Dimension.TIME);
    }
  },
  WAITING_PROBABILITY(
      "rate:rate service_time:time servers:count",
      "share of the requests that wait in an M/M/c queue (Erlang C)") {
    @Override
    double value(double[] a) {
      return Erlang.waiting((int) a[2], a[0] * a[1]);
    }
  },
  QUEUE_WAIT(
      "rate:rate service_time:time servers:count", "mean time in an M/M/c queue, before service") {
    @Override
    double value(double[] a) {
      return QueueFunctions.meanWait(a[0], a[1], (int) a[2]);
    }
  },
  QUEUE_RESPONSE(
      "rate:rate service_time:time servers:count percentile:share",
      "a percentile of the response time of an M/M/c queue") {
    @Override
    double value(double[] a) {
      return QueueFunctions.response(a[0], a[1], (int) a[2], a[3]);
    }
  },
  QUEUE_SERVERS(
      "rate:rate service_time:time limit:time percentile:share",
      "servers or threads that keep a percentile of the response time within a limit") {
    @Override
    double value(double[] a) {
      return QueueFunctions.servers(a[0], a[1], a[2], a[3]);
    }
  },
  SERIES("availability:share others:share...", "availability of parts that are all needed") {
    @Override
    double value(double[] a) {
      double product = 1;
      for (double part : a) {
        product *= part;
      }
      return product;
    }
  },
  PARALLEL(
      "replicas:count each:share shared:share",
      "availability of replicas of which one is enough, and of what they share") {
    @Override
    double value(double[] a) {
      return atLeast(1, a[0], a[1], a[2]);
    }
  },
  AT_LEAST(
      "needed:count members:count each:share shared:share",
      "availability of a quorum, or of a fleet with spares") {
    @Override
    double value(double[] a) {
      return atLeast(a[0], a[1], a[2], a[3]);
    }
  },
  DOWNTIME(
      "availability:share window:time", "expected downtime, or the error budget of an objective") {
    @Override
    double value(double[] a) {
      return (1 - a[0]) * a[1];
    }
  },
  LRU_HIT_RATIO(
      "objects:plain exponent:plain capacity:plain rate:rate? ttl:time?",
      "hit ratio of an LRU cache under Zipf traffic, by Che's approximation") {
    @Override
    double value(double[] a) {
      if (a.length == 4) {
        throw new ExpressionException("lru_hit_ratio: a rate needs a ttl");
      }
      ZipfTraffic traffic = new ZipfTraffic(a[0], a[1]);
      return a.length == 3
          ? traffic.lruHitRatio(a[2]).fraction()
          : traffic.lruHitRatio(a[2], Rate.perSecond(a[3]), Seconds.toDuration(a[4])).fraction();
    }
  },
  TTL_HIT_RATIO(
      "objects:plain exponent:plain rate:rate ttl:time",
      "hit ratio of a cache whose entries expire but are never evicted") {
    @Override
    double value(double[] a) {
      return new ZipfTraffic(a[0], a[1])
          .ttlHitRatio(Rate.perSecond(a[2]), Seconds.toDuration(a[3]))
          .fraction();
    }
  },
  TOP_SHARE(
      "objects:plain exponent:plain top:plain",
      "share of Zipf traffic that requests the most popular objects") {
    @Override
    double value(double[] a) {
      return new ZipfTraffic(a[0], a[1]).shareOfTop(a[2]).fraction();
    }
  },
  PERCENTILE_NEAREST_RANK("share:share value:any values:any...", "a percentile of the values") {
    @Override
    double value(double[] a) {
      return percentile(PercentileEstimator.NEAREST_RANK, a);
    }
  },
  PERCENTILE_R6("share:share value:any values:any...", "the same, interpolated at (n + 1) p") {
    @Override
    double value(double[] a) {
      return percentile(PercentileEstimator.R6, a);
    }
  },
  PERCENTILE_R7("share:share value:any values:any...", "the same, interpolated at (n - 1) p + 1") {
    @Override
    double value(double[] a) {
      return percentile(PercentileEstimator.R7, a);
    }
  };

  /** Twelve nines. More would be lost in a double and shown as 100%. */
  private static final double MAX_AVAILABILITY = 1 - 1e-12;

  private static final double YEAR = 365 * 86_400.0;
  private static final Dimension REQUESTS = Dimension.count("request").over(Dimension.TIME);

  @SuppressWarnings("ImmutableEnumChecker") // made by List.copyOf
  private final List<Parameter> parameters;

  private final String title = name().toLowerCase(Locale.ROOT);
  private final boolean isVariadic;
  private final String purpose;

  Function(String signature, String purpose) {
    this.isVariadic = signature.endsWith("...");
    this.parameters = Parameter.parse(signature.replace("...", ""));
    this.purpose = purpose;
  }

  /** {@return the function of a name as written in a model, or null} */
  public static @Nullable Function named(String name) {
    for (Function function : values()) {
      if (function.title().equals(name)) {
        return function;
      }
    }
    return null;
  }

  /** {@return the name as written in a model} */
  public String title() {
    return title;
  }

  public String purpose() {
    return purpose;
  }

  /** {@return name and parameters, such as {@code servers(load, limit[, target_utilization])}} */
  public String signature() {
    StringJoiner list = new StringJoiner(", ", title() + "(", isVariadic ? ", ...)" : ")");
    for (Parameter parameter : parameters) {
      list.add(parameter.isOptional() ? "[" + parameter.name() + "]" : parameter.name());
    }
    return list.toString();
  }

  /** {@return whether the function sizes a fleet: a load as first argument, over a limit} */
  public boolean isSizing() {
    return this == SERVERS
        || this == DATABASE_REPLICAS
        || this == DATABASE_PRIMARIES
        || this == CACHE_NODES;
  }

  /** {@return whether the function rounds its first argument} */
  public boolean isRounding() {
    return this == CEIL || this == FLOOR || this == ROUND || this == SIGNIFICANT;
  }

  /** {@return whether the result is a share, which is shown in percent} */
  public boolean isShare() {
    return switch (this) {
      case WAITING_PROBABILITY,
          SERIES,
          PARALLEL,
          AT_LEAST,
          LRU_HIT_RATIO,
          TTL_HIT_RATIO,
          TOP_SHARE ->
          true;
      default -> false;
    };
  }

  /** {@return whether the result is found by iteration or quadrature, which spreadsheets lack} */
  public boolean iterates() {
    return switch (this) {
      case QUEUE_RESPONSE, QUEUE_SERVERS, LRU_HIT_RATIO, TTL_HIT_RATIO, TOP_SHARE -> true;
      default -> false;
    };
  }

  /** {@return whether this is a rounding function whose call names no step or unit} */
  public boolean lacksStep(int arguments) {
    return isRounding() && arguments < parameters.size();
  }

  /**
   * Applies the function to the first {@code size} rows of its arguments' columns.
   *
   * @param isNew whether each column has changed since the last call, and so must be checked
   */
  public void apply(double[][] arguments, boolean[] isNew, double[] result, int size) {
    for (int i = 0; i < arguments.length; i++) {
      if (isNew[i]) {
        parameter(i).checkRange(title, arguments[i], size);
      }
    }
    if (applyToFleets(arguments, result, size)) {
      return;
    }
    double[] values = new double[arguments.length];
    for (int row = 0; row < size; row++) {
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments[i][row];
      }
      result[row] = checkedValue(values);
    }
  }

  /**
   * Checks the arguments and applies the function.
   *
   * @throws ExpressionException if an argument is missing, of another dimension or out of range
   */
  Quantity apply(List<Quantity> arguments) {
    double[] values = new double[arguments.size()];
    for (int i = 0; i < values.length; i++) {
      Quantity argument = arguments.get(i);
      parameter(i).check(title(), argument, arguments.get(0));
      values[i] = argument.value();
    }
    if (lacksStep(values.length)) {
      checkRoundable(arguments.get(0).dimension());
    }
    double value = checkedValue(values);
    if (Double.isInfinite(value) && (this == QUEUE_WAIT || this == QUEUE_RESPONSE)) {
      throw new ExpressionException(
          "%s: the load keeps %s servers busy, so the queue of %s grows without bound"
              .formatted(
                  title,
                  NumberFormatter.number(values[0] * values[1]),
                  NumberFormatter.number(values[2])));
    }
    return new Quantity(value, dimension(arguments));
  }

  /**
   * Computes the functions that a forecast calls for every month as whole columns, which is several
   * times faster than row by row.
   *
   * @return false for other functions, and for arguments that {@link #value} must reject
   */
  private boolean applyToFleets(double[][] a, double[] result, int size) {
    if (this == WITH_SPARE_ZONE) {
      return FleetFunctions.withSpareZone(a[0], a[1], result, size);
    }
    if (!isSizing()) {
      return false;
    }
    boolean hasShare = this == DATABASE_REPLICAS || this == CACHE_NODES;
    int limit = hasShare ? 2 : 1;
    double[] loads = hasShare ? result : a[0];
    if (this == DATABASE_REPLICAS) {
      FleetFunctions.misses(a[0], a[1], result, size);
    } else if (this == CACHE_NODES) {
      Operator.TIMES.apply(a[0], a[1], result, size);
    }
    return FleetFunctions.tryCountMachines(
        loads, a[limit], a.length > limit + 1 ? a[limit + 1] : null, result, size);
  }

  private Parameter parameter(int index) {
    return parameters.get(Math.min(index, parameters.size() - 1));
  }

  private double checkedValue(double[] values) {
    try {
      return value(values);
    } catch (IllegalArgumentException outOfRange) {
      throw new ExpressionException(title + ": " + outOfRange.getMessage());
    }
  }

  /** Rejects rounding in bytes and seconds if the result is shown in another unit. */
  private void checkRoundable(Dimension dimension) {
    boolean isDecimal =
        dimension.sameMeasures(Dimension.BYTES) || dimension.sameMeasures(Dimension.RATE);
    if (!dimension.isPlain() && !dimension.isAmount() && !(this == SIGNIFICANT && isDecimal)) {
      throw new ExpressionException(
          "%1$s: x is %2$s, so name the unit to round in, as in %1$s(x, %3$s1 GiB) or %1$s(x, %3$s1 h)"
              .formatted(title, dimension.describe(), this == SIGNIFICANT ? "2, " : ""));
    }
  }

  void checkCount(int count, int index) {
    long required = parameters.stream().filter(parameter -> !parameter.isOptional()).count();
    boolean isTooMany = !isVariadic && count > parameters.size();
    if (isTooMany || count < (isVariadic ? required - 1 : required)) {
      throw new ExpressionException(
          signature() + " is called with " + count + (count == 1 ? " argument" : " arguments"),
          index);
    }
  }

  abstract double value(double[] a);

  Dimension dimension(List<Quantity> arguments) {
    return switch (this) {
      case AVERAGE_RATE, PEAK_RATE, THROUGHPUT -> REQUESTS;
      case TRANSACTIONS -> Dimension.count("transaction").over(Dimension.TIME);
      case RESPONSE_TIME, QUEUE_WAIT, QUEUE_RESPONSE, DOWNTIME -> Dimension.TIME;
      case BANDWIDTH -> Dimension.BANDWIDTH;
      case CACHE_SIZE -> Dimension.BYTES;
      case SERVERS, QUEUE_SERVERS -> Dimension.count("server");
      case DATABASE_REPLICAS -> Dimension.count("replica");
      case DATABASE_PRIMARIES -> Dimension.count("primary");
      case CACHE_NODES -> Dimension.count("node");
      case IN_FLIGHT,
          WAITING_PROBABILITY,
          PARALLEL,
          AT_LEAST,
          LRU_HIT_RATIO,
          TTL_HIT_RATIO,
          TOP_SHARE ->
          Dimension.NONE;
      case PERCENTILE_NEAREST_RANK, PERCENTILE_R6, PERCENTILE_R7 -> ofValues(arguments);
      default -> arguments.get(0).dimension();
    };
  }

  private static double step(double[] a, int index) {
    return a.length > index ? notZero("step", a[index]) : 1;
  }

  private static double target(double[] a, int index) {
    if (a.length <= index) {
      return 1;
    }
    if (!(a[index] > 0 && a[index] < 1)) {
      throw new ExpressionException(
          "target_utilization is "
              + a[index] * 100
              + " %, must be above 0 % and less than 100 %: a queue in front of a fully used"
              + " server grows without bound");
    }
    return a[index];
  }

  private static double atLeast(double needed, double members, double each, double shared) {
    Availability group =
        Availability.atLeast(
            (int) needed, (int) members, new Availability(1 - each), new Availability(1 - shared));
    return Math.min(1 - group.unavailability(), each < 1 ? MAX_AVAILABILITY : 1);
  }

  private static double notZero(String name, double value) {
    if (value == 0) {
      throw new ExpressionException("division by zero: " + name + " is 0");
    }
    return value;
  }

  private static Dimension ofValues(List<Quantity> arguments) {
    Dimension first = arguments.get(1).dimension();
    for (Quantity value : arguments.subList(1, arguments.size())) {
      if (!value.dimension().sameMeasures(first)) {
        throw new ExpressionException(
            "a percentile needs values of one kind, not "
                + first.describe()
                + " and "
                + value.dimension().describe());
      }
    }
    return first;
  }

  private static double percentile(PercentileEstimator estimator, double[] a) {
    double[] sample = new double[a.length - 1];
    System.arraycopy(a, 1, sample, 0, sample.length);
    return estimator.percentile(sample, new Percent(a[0]));
  }

  /** {@return the functions with their signatures, for messages} */
  static List<String> names() {
    List<String> names = new ArrayList<>();
    for (Function function : values()) {
      names.add(function.title());
    }
    return names;
  }
}
