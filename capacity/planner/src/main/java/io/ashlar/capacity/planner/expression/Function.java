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

/**
 * The functions that a model's formulas can call. They compute in base units (bytes, seconds and
 * currency units).
 *
 * <p>Each constant declares its parameters as {@code name:kind} (see {@link Parameter.Kind}). A
 * trailing {@code ?} marks an optional parameter, and {@code ...} a repeated one. {@code args}
 * holds the arguments in that order. {@link Fleet#whole} rounds up, but ignores floating-point
 * error.
 */
public enum Function {
  CEIL("x:any step:same?", "rounds up to a whole number, or to a multiple of the step") {
    @Override
    double value(double[] args) {
      return Fleet.whole(args[0] / step(args, 1)) * step(args, 1);
    }
  },
  FLOOR("x:any step:same?", "rounds down to a whole number, or to a multiple of the step") {
    @Override
    double value(double[] args) {
      // floor(x) is -ceil(-x). Subtracting from 0 avoids a negative zero.
      return (0 - Fleet.whole(-args[0] / step(args, 1))) * step(args, 1);
    }
  },
  ROUND("x:any step:same?", "rounds to the nearest whole number, or multiple of the step") {
    @Override
    double value(double[] args) {
      return (0 - Fleet.whole(-args[0] / step(args, 1) - 0.5)) * step(args, 1);
    }
  },
  SIGNIFICANT("x:any digits:plain unit:same?", "rounds to a number of significant digits") {
    @Override
    double value(double[] args) {
      if (!(args[1] >= 1 && args[1] <= 15)) {
        throw new ExpressionException("significant: digits is " + args[1] + ", must be 1 to 15");
      }
      MathContext digits = new MathContext((int) args[1], RoundingMode.HALF_UP);
      return BigDecimal.valueOf(args[0] / step(args, 2)).round(digits).doubleValue()
          * step(args, 2);
    }
  },
  MIN("x:any y:same...", "returns the smallest") {
    @Override
    double value(double[] args) {
      double min = args[0];
      for (double value : args) {
        min = Math.min(min, value);
      }
      return min;
    }
  },
  MAX("x:any y:same...", "returns the largest") {
    @Override
    double value(double[] args) {
      double max = args[0];
      for (double value : args) {
        max = Math.max(max, value);
      }
      return max;
    }
  },
  AVERAGE_RATE("users:plain requests_per_day:plain", "load over a day: users x requests / 86,400") {
    @Override
    double value(double[] args) {
      return args[0] * args[1] / 86_400;
    }
  },
  PEAK_RATE(
      "users:plain requests_per_day:plain peak_factor:plain",
      "load at the peak: users x requests / 86,400 x factor") {
    @Override
    double value(double[] args) {
      if (args[2] < 1) {
        throw new ExpressionException(
            "peak_rate: peak_factor is " + args[2] + ", must be at least 1");
      }
      return args[0] * args[1] / 86_400 * args[2];
    }
  },
  TRANSACTIONS("queries:rate queries_per_transaction:plain", "transactions per second (TPS)") {
    @Override
    double value(double[] args) {
      return args[0] / notZero("queries_per_transaction", args[1]);
    }
  },
  IN_FLIGHT("rate:rate time:time", "requests in flight, by Little's law") {
    @Override
    double value(double[] args) {
      return args[0] * args[1];
    }
  },
  THROUGHPUT("in_flight:plain time:time", "rate that requests in flight allow, by Little's law") {
    @Override
    double value(double[] args) {
      return args[0] / notZero("time", args[1]);
    }
  },
  RESPONSE_TIME("in_flight:plain rate:rate", "mean time of a request, by Little's law") {
    @Override
    double value(double[] args) {
      return args[0] / notZero("rate", args[1]);
    }
  },
  BANDWIDTH("rate:rate size:size", "traffic of transfers of a size") {
    @Override
    double value(double[] args) {
      return args[0] * args[1];
    }
  },
  STORAGE(
      "written:any kept:time copies:plain growth_per_year:plain?",
      "data that is kept, with its replicas; the traffic may grow from year to year") {
    @Override
    double value(double[] args) {
      double years = args[1] / SECONDS_PER_YEAR;
      double growth = args.length > 3 ? args[3] : 0;
      // The rate grows once a year: a geometric series for the whole years, plus the partial year.
      double lastRate = Math.pow(1 + growth, Math.floor(years));
      double sum = growth == 0 ? years : (lastRate - 1) / growth + (years % 1) * lastRate;
      return args[0] * SECONDS_PER_YEAR * sum * args[2];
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
    double value(double[] args) {
      return Fleet.whole(args[0] / notZero("limit", args[1]) / targetUtilization(args, 2));
    }
  },
  DATABASE_REPLICAS(
      "reads:rate hit_ratio:share limit:rate target_utilization:share?",
      "read replicas of a database behind a cache") {
    @Override
    double value(double[] args) {
      return Fleet.whole(
          args[0] * (1 - args[1]) / notZero("limit", args[2]) / targetUtilization(args, 3));
    }
  },
  DATABASE_PRIMARIES(
      "writes:rate limit:rate target_utilization:share?",
      "primaries, and so shards, of a database") {
    @Override
    double value(double[] args) {
      return Fleet.whole(args[0] / notZero("limit", args[1]) / targetUtilization(args, 2));
    }
  },
  CACHE_SIZE("data:size hot_share:share", "memory for the working set") {
    @Override
    double value(double[] args) {
      return args[0] * args[1];
    }
  },
  CACHE_NODES("data:size hot_share:share node:size", "cache nodes that hold the working set") {
    @Override
    double value(double[] args) {
      return Fleet.whole(args[0] * args[1] / notZero("node", args[2]));
    }
  },
  WITH_SPARE_ZONE(
      "machines:plain zones:count", "machines in equal zones, enough after the loss of one zone") {
    @Override
    double value(double[] args) {
      return Fleet.withSpareZone((long) Fleet.whole(args[0]), (int) args[1]);
    }
  },
  ACCUMULATED(
      "rate:any kept:time?",
      "the sum of a rate from the start to the end of each month; older data expires") {
    @Override
    double value(double[] args) {
      return args[0]; // Evaluator and the forecast, which know the months, multiply it by the time.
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
    double value(double[] args) {
      return Erlang.waiting((int) args[2], args[0] * args[1]);
    }
  },
  QUEUE_WAIT(
      "rate:rate service_time:time servers:count", "mean time in an M/M/c queue, before service") {
    @Override
    double value(double[] args) {
      return QueueFunctions.meanWait(args[0], args[1], (int) args[2]);
    }
  },
  QUEUE_RESPONSE(
      "rate:rate service_time:time servers:count percentile:share",
      "a percentile of the response time of an M/M/c queue") {
    @Override
    double value(double[] args) {
      return QueueFunctions.response(args[0], args[1], (int) args[2], args[3]);
    }
  },
  QUEUE_SERVERS(
      "rate:rate service_time:time limit:time percentile:share",
      "servers or threads that keep a percentile of the response time within a limit") {
    @Override
    double value(double[] args) {
      return QueueFunctions.servers(args[0], args[1], args[2], args[3]);
    }
  },
  SERIES("availability:share others:share...", "availability of parts that are all needed") {
    @Override
    double value(double[] args) {
      double product = 1;
      for (double part : args) {
        product *= part;
      }
      return product;
    }
  },
  PARALLEL(
      "replicas:count each:share shared:share",
      "availability of replicas of which one is enough, and of what they share") {
    @Override
    double value(double[] args) {
      return atLeast(1, args[0], args[1], args[2]);
    }
  },
  AT_LEAST(
      "needed:count members:count each:share shared:share",
      "availability of a quorum, or of a fleet with spares") {
    @Override
    double value(double[] args) {
      return atLeast(args[0], args[1], args[2], args[3]);
    }
  },
  DOWNTIME(
      "availability:share window:time", "expected downtime, or the error budget of an objective") {
    @Override
    double value(double[] args) {
      return (1 - args[0]) * args[1];
    }
  },
  LRU_HIT_RATIO(
      "objects:plain exponent:plain capacity:plain rate:rate? ttl:time?",
      "hit ratio of an LRU cache under Zipf traffic, by Che's approximation") {
    @Override
    double value(double[] args) {
      if (args.length == 4) {
        throw new ExpressionException("lru_hit_ratio: a rate needs a ttl");
      }
      ZipfTraffic traffic = new ZipfTraffic(args[0], args[1]);
      return args.length == 3
          ? traffic.lruHitRatio(args[2]).fraction()
          : traffic
              .lruHitRatio(args[2], Rate.perSecond(args[3]), Seconds.toDuration(args[4]))
              .fraction();
    }
  },
  TTL_HIT_RATIO(
      "objects:plain exponent:plain rate:rate ttl:time",
      "hit ratio of a cache whose entries expire but are never evicted") {
    @Override
    double value(double[] args) {
      return new ZipfTraffic(args[0], args[1])
          .ttlHitRatio(Rate.perSecond(args[2]), Seconds.toDuration(args[3]))
          .fraction();
    }
  },
  TOP_SHARE(
      "objects:plain exponent:plain top:plain",
      "share of Zipf traffic that requests the most popular objects") {
    @Override
    double value(double[] args) {
      return new ZipfTraffic(args[0], args[1]).shareOfTop(args[2]).fraction();
    }
  },
  PERCENTILE_NEAREST_RANK("share:share value:any values:any...", "a percentile of the values") {
    @Override
    double value(double[] args) {
      return percentile(PercentileEstimator.NEAREST_RANK, args);
    }
  },
  PERCENTILE_R6("share:share value:any values:any...", "the same, interpolated at (n + 1) p") {
    @Override
    double value(double[] args) {
      return percentile(PercentileEstimator.R6, args);
    }
  },
  PERCENTILE_R7("share:share value:any values:any...", "the same, interpolated at (n - 1) p + 1") {
    @Override
    double value(double[] args) {
      return percentile(PercentileEstimator.R7, args);
    }
  };

  /** Twelve nines. More would be lost in a double and shown as 100%. */
  private static final double MAX_AVAILABILITY = 1 - 1e-12;

  private static final double SECONDS_PER_YEAR = 365 * 86_400.0;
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

  /**
   * {@return whether the function counts machines by dividing a load by the limit of one machine}
   */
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
  private boolean applyToFleets(double[][] args, double[] result, int size) {
    if (this == WITH_SPARE_ZONE) {
      return FleetFunctions.withSpareZone(args[0], args[1], result, size);
    }
    if (!isSizing()) {
      return false;
    }
    boolean hasShare = this == DATABASE_REPLICAS || this == CACHE_NODES;
    int limitIndex = hasShare ? 2 : 1;
    double[] loads = hasShare ? result : args[0];
    if (this == DATABASE_REPLICAS) {
      FleetFunctions.misses(args[0], args[1], result, size);
    } else if (this == CACHE_NODES) {
      Operator.TIMES.apply(args[0], args[1], result, size);
    }
    return FleetFunctions.tryCountMachines(
        loads,
        args[limitIndex],
        args.length > limitIndex + 1 ? args[limitIndex + 1] : null,
        result,
        size);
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

  abstract double value(double[] args);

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
      case PERCENTILE_NEAREST_RANK, PERCENTILE_R6, PERCENTILE_R7 ->
          commonDimensionOfValues(arguments);
      default -> arguments.get(0).dimension();
    };
  }

  private static double step(double[] args, int index) {
    return args.length > index ? notZero("step", args[index]) : 1;
  }

  private static double targetUtilization(double[] args, int index) {
    if (args.length <= index) {
      return 1;
    }
    if (!(args[index] > 0 && args[index] < 1)) {
      throw new ExpressionException(
          "target_utilization is "
              + args[index] * 100
              + " %, must be above 0 % and less than 100 %: a queue in front of a fully used"
              + " server grows without bound");
    }
    return args[index];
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

  private static Dimension commonDimensionOfValues(List<Quantity> arguments) {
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

  private static double percentile(PercentileEstimator estimator, double[] args) {
    double[] sample = new double[args.length - 1];
    System.arraycopy(args, 1, sample, 0, sample.length);
    return estimator.percentile(sample, new Percent(args[0]));
  }

  /** {@return the names of all functions, for error messages} */
  static List<String> names() {
    List<String> names = new ArrayList<>();
    for (Function function : values()) {
      names.add(function.title());
    }
    return names;
  }
}
