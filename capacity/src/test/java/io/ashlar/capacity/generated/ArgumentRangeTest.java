package io.ashlar.capacity.generated;

import static io.ashlar.capacity.generated.Oracles.oneOf;
import static io.ashlar.capacity.generated.Oracles.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.DataRate;
import io.ashlar.capacity.DataSize;
import io.ashlar.capacity.DataUnit;
import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.LatencyNumber;
import io.ashlar.capacity.LittlesLaw;
import io.ashlar.capacity.Money;
import io.ashlar.capacity.Percent;
import io.ashlar.capacity.PercentileEstimator;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.Storage;
import io.ashlar.capacity.Traffic;
import io.ashlar.capacity.ZipfTraffic;
import io.ashlar.capacity.queueing.Erlang;
import io.ashlar.capacity.queueing.FiniteQueue;
import io.ashlar.capacity.queueing.MultiServerQueue;
import io.ashlar.capacity.queueing.QueueModel;
import io.ashlar.capacity.queueing.ServiceLevel;
import io.ashlar.capacity.reliability.Availability;
import io.ashlar.capacity.reliability.ErrorBudget;
import io.ashlar.capacity.scalability.Interval;
import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.ScalabilityAnalysis;
import io.ashlar.capacity.scalability.ScalabilityFit;
import io.ashlar.capacity.scalability.ScalabilityLaw;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Calls every public method and constructor with arguments on both sides of its limits. A call must
 * be rejected exactly if an argument is outside its documented range, and no result may be NaN.
 */
@Tag("long")
@Tag("generated")
class ArgumentRangeTest {
  private static final List<Class<?>> TYPES =
      List.of(
          DataRate.class,
          DataSize.class,
          DataUnit.class,
          Fleet.class,
          LatencyNumber.class,
          LittlesLaw.class,
          Money.class,
          Percent.class,
          PercentileEstimator.class,
          Rate.class,
          Storage.class,
          Traffic.class,
          ZipfTraffic.class,
          Erlang.class,
          FiniteQueue.class,
          MultiServerQueue.class,
          QueueModel.class,
          ServiceLevel.class,
          Availability.class,
          ErrorBudget.class,
          Interval.class,
          LoadPoint.class,
          ScalabilityAnalysis.class,
          ScalabilityFit.class,
          ScalabilityLaw.class);

  /** The range of each parameter, in the order of the parameters. A star accepts anything. */
  private static final Map<String, String> RANGES =
      """
      DataRate.new [0,)
      DataRate.ofBytesPerSecond [0,)
      DataRate.ofBitsPerSecond [0,)
      DataRate.times [0,)
      DataRate.dividedBy (0,)
      DataSize.of [0,) *
      DataSize.kilobytes [0,)
      DataSize.megabytes [0,)
      DataSize.gigabytes [0,)
      DataSize.terabytes [0,)
      DataSize.petabytes [0,)
      DataSize.times [0,)
      DataSize.per (0,)
      DataSize.dividedBy (0,)
      Fleet.whole (,)
      Fleet.servers * (0,) (0,1)
      Fleet.withSpareZone [0,) [2,)
      Fleet.databaseReplicas * [0,1] (0,)
      Fleet.databasePrimaries * (0,)
      Fleet.cacheNodes * [0,1] (0,)
      LittlesLaw.inFlight * [0,)
      LittlesLaw.rate [0,) (0,)
      LittlesLaw.time [0,) (0,)
      Money.times (,)
      Percent.new [0,)
      Percent.of [0,)
      Percent.times (,)
      PercentileEstimator.percentile (,) [0,1]
      Rate.new [0,)
      Rate.perSecond [0,)
      Rate.of [0,) (0,)
      Rate.times [0,)
      Rate.dividedBy (0,)
      Storage.needed * [0,) [1,) *
      Traffic.average [0,) [0,)
      Traffic.peak [0,) [0,) [1,)
      Traffic.transactions * (0,)
      ZipfTraffic.new [1,1e18] [0,4]
      ZipfTraffic.lruHitRatio [0,) * [0,)
      ZipfTraffic.ttlHitRatio * [0,)
      ZipfTraffic.shareOfTop [0,)
      Erlang.blocking [0,1e8] [0,)
      Erlang.waiting [1,1e8] [0,)
      Erlang.serversForBlocking [0,) (0,1]
      Erlang.serversForWaiting [0,) (0,1]
      Erlang.loadForBlocking [1,1e8] (0,1)
      MultiServerQueue.serversFor (0,) (0,) *
      MultiServerQueue.waitPercentile [0,1)
      MultiServerQueue.responsePercentile [0,1)
      QueueModel.mm1 (0,) (0,)
      QueueModel.mmc (0,) (0,) [1,1e8]
      QueueModel.mmck (0,) (0,) [1,1e8] [1,1e8]
      QueueModel.mg1 (0,) (0,) [0,)
      QueueModel.ggc (0,) (0,) [1,1e8] [0,) [0,)
      ServiceLevel.new (0,1) (0,) *
      ServiceLevel.ofWait (0,1) (0,)
      ServiceLevel.ofResponse (0,1) (0,)
      Availability.new [0,1]
      Availability.ofPercent [0,100]
      Availability.parallel [1,) * *
      Availability.atLeast [1,) [1,) * *
      Availability.downtime [0,)
      ErrorBudget.new (0,1] (0,)
      ErrorBudget.left [0,)
      ErrorBudget.burnRate [0,1]
      LoadPoint.new [1,1e9] [0,1e15]
      ScalabilityFit.new * [0,1] [0,) [0,) [0,) [0,)
      ScalabilityFit.throughput [1,)
      """
          .lines()
          .map(line -> line.split(" ", 2))
          .collect(Collectors.toMap(words -> words[0], words -> words[1]));

  private static final double NAN = Double.NaN;
  private static final double INFINITY = Double.POSITIVE_INFINITY;
  private static final List<Double> SIZES = List.of(0.0, 0.25, 0.999, 1.0, 1.001, 2.0, 4.0, 100.0);
  private static final List<Double> ODD =
      List.of(NAN, INFINITY, -INFINITY, -1.0, -1e-6, 4.01, 100.01);
  private static final List<Double> EXTREME =
      List.of(Double.MIN_VALUE, 1e-300, 1e-18, 1e18, 1e300, Double.MAX_VALUE);

  @Seeds(value = 2, quick = 1)
  void rejectsExactlyTheArgumentsOutsideTheirRanges(SeededRandom random)
      throws ReflectiveOperationException {
    List<Executable> operations = operations();
    assertThat(operations.stream().map(ArgumentRangeTest::name)).containsAll(RANGES.keySet());
    for (Executable operation : operations) {
      int accepted = 0;
      int rejected = 0;
      boolean hasRange = RANGES.containsKey(name(operation)) && operation.getParameterCount() > 0;
      for (int i = 0; i < calls(operation) || accepted == 0; i++) {
        assertThat(i).as("draws until %s accepts one", operation).isLessThan(100_000);
        Call call = Call.draw(operation, random, SIZES);
        boolean returned = call.returns();
        if (returned != call.isValid()) {
          throw new AssertionError(call + (returned ? " was accepted" : " was rejected"));
        }
        accepted += returned ? 1 : 0;
        rejected += returned ? 0 : 1;
      }
      if (hasRange && List.of(operation.getParameterTypes()).contains(double.class)) {
        assertThat(rejected).as("rejected calls of %s", operation).isPositive();
      }
    }
  }

  @Seeds(value = 2, quick = 1)
  void extremeArgumentsGiveAResultOrAnErrorButNeverNaN(SeededRandom random)
      throws ReflectiveOperationException {
    List<Double> sizes = Stream.concat(SIZES.stream(), EXTREME.stream()).toList();
    for (Executable operation : operations()) {
      for (int i = 0; i < calls(operation); i++) {
        Call call = Call.draw(operation, random, sizes);
        if (call.returns() && !call.isValid()) {
          throw new AssertionError(call + " was accepted");
        }
      }
    }
  }

  private static int calls(Executable operation) {
    boolean isSlow = operation.getDeclaringClass() == ScalabilityAnalysis.class;
    return isSlow && !Modifier.isStatic(operation.getModifiers())
        ? 2
        : isSlow ? 40 : 20 + 150 * (int) Math.pow(operation.getParameterCount(), 2);
  }

  private static List<Executable> operations() {
    return TYPES.stream()
        .<Executable>flatMap(type ->
            Stream.concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getConstructors())))
        .filter(
            operation -> Modifier.isPublic(operation.getModifiers()) && !operation.isSynthetic())
        .filter(operation -> !operation.getName().equals("valueOf"))
        .sorted(Comparator.comparing(Executable::toString))
        .toList();
  }

  private static String name(Executable operation) {
    return operation.getDeclaringClass().getSimpleName()
        + "."
        + (operation instanceof Method ? operation.getName() : "new");
  }

  /** One call. The receiver of a static method or of a constructor is its class. */
  private record Call(Executable operation, Object receiver, List<Object> arguments) {
    static Call draw(Executable operation, SeededRandom random, List<Double> sizes) {
      Class<?> owner = operation.getDeclaringClass();
      boolean hasReceiver =
          operation instanceof Method && !Modifier.isStatic(operation.getModifiers());
      List<Object> arguments = new ArrayList<>();
      for (Class<?> type : operation.getParameterTypes()) {
        if (type == List.class) {
          arguments.add(
              owner == Availability.class
                  ? List.of(value(owner, random, sizes))
                  : points(random, sizes));
        } else if (type == String.class) {
          arguments.add(
              oneOf(
                  random, arguments.isEmpty() ? List.of("1.5", "5,000", "") : List.of("USD", "$")));
        } else if (type == int.class && owner == Erlang.class && random.nextInt(20) == 0) {
          arguments.add(100_000_001);
        } else {
          arguments.add(value(type, random, sizes));
        }
      }
      return new Call(operation, hasReceiver ? value(owner, random, sizes) : owner, arguments);
    }

    boolean returns() throws ReflectiveOperationException {
      Object result;
      try {
        result =
            operation instanceof Method method
                ? method.invoke(receiver, arguments.toArray())
                : ((Constructor<?>) operation).newInstance(arguments.toArray());
      } catch (InvocationTargetException e) {
        if (e.getCause() instanceof IllegalArgumentException) {
          return false;
        }
        throw new AssertionError(toString(), e);
      }
      if (figures(result).stream().anyMatch(figure -> figure.isNaN())) {
        throw new AssertionError(this + " gave NaN");
      }
      return true;
    }

    boolean isValid() {
      String[] ranges = RANGES.getOrDefault(name(operation), "* * *").split(" ", -1);
      for (int i = 0; i < arguments.size(); i++) {
        if (!isWithin(size(i), ranges[i])) {
          return false;
        }
      }
      return switch (name(operation)) {
        case "Percent.rest" -> ((Percent) receiver).fraction() <= 1;
        case "Money.of" -> arguments.equals(List.of("1.5", "USD"));
        case "Money.plus", "Money.minus", "Money.compareTo" -> hasOneCurrency();
        case "Money.dividedBy" ->
            hasOneCurrency() && ((Money) arguments.get(0)).amount().signum() != 0;
        case "QueueModel.mm1", "QueueModel.mg1" -> size(0) * size(1) < 1;
        case "QueueModel.mmc", "QueueModel.ggc" -> size(0) * size(1) < size(2);
        case "QueueModel.mmck" -> size(2) <= size(3);
        case "Availability.atLeast", "Interval.new" -> size(0) <= size(1);
        case "MultiServerQueue.serversFor" -> isReachable((ServiceLevel) arguments.get(2));
        case "ScalabilityAnalysis.of" -> canBeFitted((List<?>) arguments.get(0));
        default -> true;
      };
    }

    private boolean hasOneCurrency() {
      return ((Money) receiver).currency().equals(((Money) arguments.get(0)).currency());
    }

    private boolean isReachable(ServiceLevel level) {
      return level.measured() == ServiceLevel.Measured.WAIT
          || 1 - Math.exp(-seconds(level.limit()) / size(1)) >= level.share().fraction();
    }

    private static boolean canBeFitted(List<?> measurements) {
      List<LoadPoint> points = measurements.stream().map(LoadPoint.class::cast).toList();
      return points.stream().map(LoadPoint::load).distinct().count() >= 3
          && points.stream().anyMatch(point -> point.throughput() > 0);
    }

    private double size(int index) {
      Object argument = arguments.get(index);
      if (argument instanceof double[] sample) {
        return Arrays.stream(sample).average().orElse(NAN);
      }
      return figures(argument).stream().findFirst().orElse(0.0);
    }
  }

  private static boolean isWithin(double value, String range) {
    if (range.equals("*")) {
      return true;
    }
    String[] ends = range.substring(1, range.length() - 1).split(",", -1);
    double low = ends[0].isEmpty() ? -INFINITY : Double.parseDouble(ends[0]);
    double high = ends[1].isEmpty() ? INFINITY : Double.parseDouble(ends[1]);
    return (range.startsWith("[") ? value >= low : value > low)
        && (range.endsWith("]") ? value <= high : value < high);
  }

  /** {@return the numbers in a value; the first one is its size} */
  private static List<Double> figures(Object value) {
    if (value instanceof Number number) {
      return List.of(number.doubleValue());
    } else if (value instanceof Duration time) {
      return List.of(seconds(time));
    } else if (value instanceof Rate rate) {
      return List.of(rate.perSecond());
    } else if (value instanceof DataRate rate) {
      return List.of(rate.bytesPerSecond());
    } else if (value instanceof DataSize size) {
      return List.of(size.bytes());
    } else if (value instanceof Percent percent) {
      return List.of(percent.fraction());
    } else if (value instanceof Availability availability) {
      return List.of(availability.unavailability());
    } else if (value instanceof QueueModel queue) {
      return List.of(queue.utilization(), queue.meanInSystem());
    } else if (value instanceof ScalabilityAnalysis analysis) {
      return List.of(
          analysis.rSquared(), analysis.typicalError().fraction(), analysis.best().aicc());
    }
    return List.of();
  }

  private static List<LoadPoint> points(SeededRandom random, List<Double> sizes) {
    List<LoadPoint> points = new ArrayList<>();
    double scale = Math.min(1e13, oneOf(random, sizes));
    for (int i = random.nextInt(2, 6); i > 0; i--) {
      points.add(new LoadPoint(random.nextInt(1, 7), scale * oneOf(random, SIZES)));
    }
    return points;
  }

  private static Object value(Class<?> type, SeededRandom random, List<Double> sizes) {
    if (type.isEnum()) {
      return oneOf(random, List.<Object>of(type.getEnumConstants()));
    }
    double size = oneOf(random, sizes);
    double number = random.nextInt(4) == 0 ? oneOf(random, ODD) : size;
    Duration second = Duration.ofSeconds(1);
    return switch (type.getSimpleName()) {
      case "double", "Object" -> Double.valueOf(number);
      case "int", "long" -> Integer.valueOf(oneOf(random, List.of(-1, 0, 1, 2, 3, 4, 200)));
      case "double[]" -> random.nextInt(5) == 0 ? new double[0] : new double[] {1, number, 3};
      case "Duration" ->
          Duration.ofMillis(oneOf(random, List.of(-1_000L, -1L, 0L, 250L, 1_000L, 4_000L)));
      case "Rate" -> new Rate(size);
      case "DataRate" -> new DataRate(size);
      case "DataSize" -> DataSize.of(size, DataUnit.BYTE);
      case "Percent" -> new Percent(size);
      case "BigDecimal" -> BigDecimal.valueOf(size);
      case "Currency" -> Currency.getInstance("USD");
      case "Money" -> Money.of(Double.toString(size), oneOf(random, List.of("USD", "EUR")));
      case "ZipfTraffic" ->
          new ZipfTraffic(Math.min(1 + size, 1e18), Math.min(4, oneOf(random, sizes)));
      case "Availability" -> new Availability(Math.min(1, size));
      case "ErrorBudget" -> new ErrorBudget(Availability.ofPercent(99), second);
      case "ServiceLevel" ->
          new ServiceLevel(
              Percent.of(random.nextInt(1, 100)),
              second,
              oneOf(random, List.of(ServiceLevel.Measured.values())));
      case "MultiServerQueue", "QueueModel" ->
          QueueModel.mmc(new Rate(Math.min(0.1 + size, 2.999)), second, 3);
      case "FiniteQueue" -> QueueModel.mmck(new Rate(0.1 + size), second, 3, 9);
      case "Interval" -> new Interval(0, size);
      case "LoadPoint" -> new LoadPoint(1, 1);
      case "ScalabilityFit" ->
          new ScalabilityFit(
              ScalabilityLaw.USL,
              Math.min(1, size),
              oneOf(random, sizes),
              oneOf(random, sizes),
              size,
              9);
      case "ScalabilityAnalysis" ->
          ScalabilityAnalysis.of(
              List.of(new LoadPoint(1, 5), new LoadPoint(2, 5), new LoadPoint(3, 5)));
      case "ToDoubleFunction" -> (ToDoubleFunction<ScalabilityFit>) ScalabilityFit::alpha;
      default -> throw new AssertionError("no generator for " + type);
    };
  }
}
