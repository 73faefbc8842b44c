package io.ashlar.capacity.queueing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.internal.Seconds;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueingTest {
  /** Seconds of the reference values' unit of time. A long one keeps the digits below 1 ns. */
  private static final double UNIT = 1e6;

  @ParameterizedTest
  @CsvSource({
    "2, 1.6, .3298969072, .7111111111",
    "5, 4, .199066874, .5541125541",
    "10, 9, .1679632263, .6687315241",
    "20, 16, .06441092478, .2560777938"
  })
  void agreesWithErlangsTables(int servers, double load, double blocking, double waiting) {
    assertThat(Erlang.blocking(servers, load)).isCloseTo(blocking, within(1e-10));
    assertThat(Erlang.waiting(servers, load)).isCloseTo(waiting, within(1e-10));
  }

  /** See octave-reference.m, which wrote the table. */
  @Test
  void agreesWithOctave() throws IOException {
    int count = 0;
    for (String line : reference()) {
      String[] row = line.split(",", -1);
      double arrivals = Double.parseDouble(row[1]);
      double service = Double.parseDouble(row[2]);
      int servers = Integer.parseInt(row[3]);
      double ours = ours(row[0], arrivals, service, servers, Integer.parseInt(row[4]));

      assertThat(ours).as(line).isCloseTo(Double.parseDouble(row[5]), withinPercentage(1e-7));
      count++;
    }
    assertThat(count).isEqualTo(340);
  }

  /** Fails if the formula divides factorials: 171! exceeds a double. */
  @Test
  void needsNoFactorialsForAMillionServers() {
    // Load c: B is close to sqrt(2 / (pi c)), by Jagerman's expansion.
    int servers = 1_000_000;
    double load = servers;

    assertThat(Erlang.blocking(servers, load))
        .isCloseTo(Math.sqrt(2 / (Math.PI * servers)), withinPercentage(0.1));
    assertThat(Erlang.waiting(servers, 0.999 * load)).isBetween(0.0, 1.0);
    assertThat(Erlang.blocking(171, 160)).isCloseTo(exactBlocking(171, 160), within(1e-15));
    assertThat(Erlang.blocking(1_000, 950)).isCloseTo(exactBlocking(1_000, 950), within(1e-15));
  }

  @Test
  void invertsErlangsFormulas() {
    assertThat(Erlang.loadForBlocking(15, 0.01)).isCloseTo(8.108, within(0.0005));
    for (double load : new double[] {0.1, 3.7, 150, 4_000}) {
      int lossless = Erlang.serversForBlocking(load, 0.01);
      assertThat(Erlang.blocking(lossless, load)).isLessThanOrEqualTo(0.01);
      assertThat(Erlang.blocking(lossless - 1, load)).isGreaterThan(0.01);
      assertThat(Erlang.loadForBlocking(lossless, Erlang.blocking(lossless, load)))
          .isCloseTo(load, withinPercentage(1e-8));
      int quick = Erlang.serversForWaiting(load, 0.2);
      assertThat(Erlang.waiting(quick, load)).isLessThanOrEqualTo(0.2);
      assertThat(quick == 1 || Erlang.waiting(quick - 1, load) > 0.2).isTrue();
    }
    assertThat(Erlang.blocking(0, 5)).isEqualTo(1);
    assertThat(Erlang.waiting(3, 5)).isEqualTo(1);
  }

  @Test
  void computesMeanTimes() {
    assertThat(units(mmc(5, 10, 2).meanResponse())).isCloseTo(.106666666667, within(1e-12));
    assertThat(units(mmc(900, 100, 10).meanResponse())).isCloseTo(.0166873152411, within(1e-13));
    assertThat(units(mg1(.8, 1, 2).meanResponse())).isCloseTo(5, within(1e-12));
    assertThat(mg1(.8, 1, 2).isApproximate()).isFalse();
    MultiServerQueue single = mm1(8, 10);
    assertThat(units(single.meanResponse())).isCloseTo(0.5, within(1e-12));
    assertThat(single.meanInSystem()).isCloseTo(4, within(1e-12));
    assertThat(single.utilization()).isCloseTo(0.8, within(1e-15));
    assertThat(single.throughput().perSecond() * UNIT).isCloseTo(8, within(1e-12));
  }

  @Test
  void findsPercentiles() {
    MultiServerQueue single = mm1(8, 10);
    // The response of M/M/1 is exponential with rate 2.
    for (double share : new double[] {0, 0.5, 0.99, 0.999}) {
      assertThat(units(single.responsePercentile(new Percent(share))))
          .isCloseTo(-Math.log(1 - share) / 2, within(1e-10));
    }
    assertThat(units(single.waitPercentile(new Percent(0.1)))).isZero();
    assertThat(units(single.waitPercentile(new Percent(0.99))))
        .isCloseTo(Math.log(0.8 / 0.01) / 2, within(1e-12));
    // Here the two rates of the formula are equal.
    MultiServerQueue equal = mmc(10, 10, 2);
    MultiServerQueue nearly = mmc(10.000001, 10, 2);
    assertThat(units(equal.responsePercentile(new Percent(0.99))))
        .isCloseTo(units(nearly.responsePercentile(new Percent(0.99))), withinPercentage(1e-3));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> units(equal.waitPercentile(new Percent(1))));
  }

  @Test
  void findsTheServersForALatencyObjective() {
    ServiceLevel response = ServiceLevel.ofResponse(new Percent(0.99), time(0.05));
    int servers = MultiServerQueue.serversFor(rate(900), time(1.0 / 100), response);

    assertThat(units(mmc(900, 100, servers).responsePercentile(new Percent(0.99))))
        .isLessThanOrEqualTo(0.05);
    assertThat(units(mmc(900, 100, servers - 1).responsePercentile(new Percent(0.99))))
        .isGreaterThan(0.05);

    ServiceLevel wait = ServiceLevel.ofWait(new Percent(0.95), time(0.001));
    int quick = MultiServerQueue.serversFor(rate(90_000), time(1.0 / 10), wait);
    assertThat(units(mmc(90_000, 10, quick).waitPercentile(new Percent(0.95))))
        .isLessThanOrEqualTo(0.001);
    assertThat(units(mmc(90_000, 10, quick - 1).waitPercentile(new Percent(0.95))))
        .isGreaterThan(0.001);

    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            MultiServerQueue.serversFor(
                rate(900), time(1.0 / 100), ServiceLevel.ofResponse(new Percent(0.99), time(0.04))))
        .withMessageContaining("limit=11.111 h is too short")
        .withMessageContaining("takes up to 12.792 h")
        .withMessageContaining("any number of servers");
  }

  @Test
  void marksApproximations() {
    QueueModel random = mmc(9, 1, 10);
    QueueModel same = ggc(9, 1, 10, 1, 1);
    QueueModel regular = ggc(9, 1, 10, 1, 0);

    assertThat(same.isApproximate()).isTrue();
    assertThat(random.isApproximate()).isFalse();
    assertThat(units(same.meanWait())).isCloseTo(units(random.meanWait()), within(1e-12));
    assertThat(units(regular.meanWait())).isCloseTo(units(random.meanWait()) / 2, within(1e-12));
    assertThat(units(regular.meanResponse()) - units(regular.meanWait()))
        .isCloseTo(1, within(1e-12));
  }

  /** A simulated queue of the same kind, from a seed. */
  @Test
  void agreesWithASimulation() {
    long seed = 31;
    Random random = new Random(seed);
    double[] free = new double[3];
    double now = 0;
    double waits = 0;
    int late = 0;
    int requests = 2_000_000;
    MultiServerQueue queue = mmc(2.4, 1, 3);
    double limit = units(queue.responsePercentile(new Percent(0.95)));
    for (int i = 0; i < requests; i++) {
      now += -Math.log(1 - random.nextDouble()) / 2.4;
      int next = free[0] <= free[1] && free[0] <= free[2] ? 0 : free[1] <= free[2] ? 1 : 2;
      double start = Math.max(now, free[next]);
      free[next] = start - Math.log(1 - random.nextDouble());
      waits += start - now;
      late += free[next] - now > limit ? 1 : 0;
    }

    assertThat(waits / requests)
        .as("seed " + seed)
        .isCloseTo(units(queue.meanWait()), within(0.03));
    assertThat((double) late / requests).as("seed " + seed).isCloseTo(0.05, within(0.002));
  }

  @Test
  void staysFiniteInLongQueuesUnderOverload() {
    FiniteQueue flooded = mmck(1_000, 1, 10, 100_000);

    assertThat(flooded.lossProbability()).isCloseTo(0.99, within(1e-9));
    assertThat(flooded.throughput().perSecond() * UNIT).isCloseTo(10, within(1e-9));
    assertThat(flooded.utilization()).isCloseTo(1, within(1e-9));
    FiniteQueue idle = mmck(0.001, 1, 500, 600);
    assertThat(idle.lossProbability()).isZero();
    assertThat(units(idle.meanWait())).isZero();
  }

  @Test
  void rejectsQueuesThatGrowWithoutBound() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> mm1(10, 10))
        .withMessageContaining("arrivals=1.000e-05/s")
        .withMessageContaining("grows without bound");
    assertThatIllegalArgumentException().isThrownBy(() -> mg1(1, 1, 2));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QueueModel.mg1(rate(.5), time(1), time(-1)));
    assertThatIllegalArgumentException().isThrownBy(() -> QueueModel.mm1(rate(.5), Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> mmck(1, 1, 5, 4));
    assertThatIllegalArgumentException().isThrownBy(() -> ggc(1, 2, 1, -1, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> Erlang.blocking(-1, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> Erlang.blocking(1, -1));
    assertThatIllegalArgumentException().isThrownBy(() -> Erlang.serversForBlocking(1, 0));
    assertThatIllegalArgumentException().isThrownBy(() -> Erlang.loadForBlocking(1, 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ServiceLevel.ofWait(new Percent(1), time(1)));
  }

  @Test
  void describesItselfAndSatisfiesLittlesLaw() {
    Rate arrivals = Rate.perSecond(900);
    Duration service = Duration.ofMillis(10);

    assertThat(QueueModel.mmc(arrivals, service, 10))
        .hasToString("M/M/10 with 900/s at 90 % utilization");
    assertThat(QueueModel.mmck(arrivals, service, 10, 10))
        .hasToString("M/M/10/K with 900/s, of which 16.796 % are rejected");
    for (QueueModel queue : List.of(mmck(9, 1, 10, 20), ggc(9, 1, 10, 2, 1), mg1(.9, 1, 3))) {
      assertThat(queue.meanInSystem())
          .isCloseTo(queue.throughput().times(queue.meanResponse()), within(1e-9));
      assertThat(queue.utilization()).isBetween(0.8, 0.9001);
    }
  }

  private static MultiServerQueue mm1(double arrivals, double service) {
    return QueueModel.mm1(rate(arrivals), time(1 / service));
  }

  private static MultiServerQueue mmc(double arrivals, double service, int servers) {
    return QueueModel.mmc(rate(arrivals), time(1 / service), servers);
  }

  private static FiniteQueue mmck(double arrivals, double service, int servers, int capacity) {
    return QueueModel.mmck(rate(arrivals), time(1 / service), servers, capacity);
  }

  private static QueueModel mg1(double arrivals, double mean, double secondMoment) {
    return QueueModel.mg1(rate(arrivals), time(mean), time(Math.sqrt(secondMoment - mean * mean)));
  }

  private static QueueModel ggc(
      double arrivals, double service, int servers, double ofArrivals, double ofService) {
    return QueueModel.ggc(rate(arrivals), time(1 / service), servers, ofArrivals, ofService);
  }

  private static Rate rate(double perUnit) {
    return Rate.perSecond(perUnit / UNIT);
  }

  private static Duration time(double units) {
    return Seconds.toDuration(units * UNIT);
  }

  private static double units(Duration time) {
    return Seconds.of(time) / UNIT;
  }

  private static double ours(
      String figure, double arrivals, double service, int servers, int places) {
    return switch (figure) {
      case "erlang-b" -> Erlang.blocking(servers, arrivals);
      case "erlang-c" -> Erlang.waiting(servers, arrivals);
      case "mmc-response" -> units(mmc(arrivals, service, servers).meanResponse());
      case "mmc-in-system" -> mmc(arrivals, service, servers).meanInSystem();
      case "mmck-response" -> units(mmck(arrivals, service, servers, places).meanResponse());
      case "mmck-throughput" ->
          mmck(arrivals, service, servers, places).throughput().perSecond() * UNIT;
      case "mmck-loss" -> mmck(arrivals, service, servers, places).lossProbability();
      case "mg1-response" -> units(mg1(arrivals, 1, service).meanResponse());
      default -> throw new IllegalArgumentException("figure=" + figure);
    };
  }

  private static List<String> reference() throws IOException {
    try (BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(
                    QueueingTest.class.getResourceAsStream("octave-reference.csv")),
                StandardCharsets.UTF_8))) {
      return reader.lines().skip(2).toList();
    }
  }

  /** The definition, in 50 digits. */
  private static double exactBlocking(int servers, int load) {
    MathContext digits = new MathContext(50);
    BigDecimal term = BigDecimal.ONE;
    BigDecimal sum = BigDecimal.ONE;
    for (int k = 1; k <= servers; k++) {
      term = term.multiply(BigDecimal.valueOf(load), digits).divide(BigDecimal.valueOf(k), digits);
      sum = sum.add(term, digits);
    }
    return term.divide(sum, digits).doubleValue();
  }
}
