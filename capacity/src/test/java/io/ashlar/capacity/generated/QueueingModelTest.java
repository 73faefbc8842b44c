package io.ashlar.capacity.generated;

import static io.ashlar.capacity.generated.Oracles.assertClose;
import static io.ashlar.capacity.generated.Oracles.magnitude;
import static io.ashlar.capacity.generated.Oracles.oneOf;
import static io.ashlar.capacity.generated.Oracles.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.queueing.Erlang;
import io.ashlar.capacity.queueing.FiniteQueue;
import io.ashlar.capacity.queueing.MultiServerQueue;
import io.ashlar.capacity.queueing.QueueModel;
import io.ashlar.capacity.queueing.ServiceLevel;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Tag;

/** Compares the queues with their Markov chains in 40-digit arithmetic, and with a simulation. */
@Tag("generated")
class QueueingModelTest {
  private static final MathContext DIGITS = new MathContext(40);

  /** The steady state of M/M/c/K, from the textbook's weights with their factorials. */
  private record Chain(double full, double busy, double queued) {
    static Chain of(int servers, int capacity, double load) {
      BigDecimal weight = BigDecimal.ONE;
      BigDecimal total = BigDecimal.ONE;
      BigDecimal busy = BigDecimal.ZERO;
      BigDecimal queued = BigDecimal.ZERO;
      BigDecimal offered = new BigDecimal(load, DIGITS);
      for (int present = 1; present <= capacity; present++) {
        BigDecimal working = BigDecimal.valueOf(Math.min(present, servers));
        weight = weight.multiply(offered).divide(working, DIGITS);
        total = total.add(weight, DIGITS);
        busy = busy.add(weight.multiply(working), DIGITS);
        if (present > servers) {
          queued = queued.add(weight.multiply(BigDecimal.valueOf(present - servers)), DIGITS);
        }
      }
      return new Chain(
          weight.divide(total, DIGITS).doubleValue(),
          busy.divide(total, DIGITS).doubleValue(),
          queued.divide(total, DIGITS).doubleValue());
    }
  }

  @Seeds(value = 20, quick = 3)
  void erlangsFormulasAgreeWithExactArithmetic(SeededRandom random) {
    for (int i = 0; i < 40; i++) {
      int servers = i == 0 ? random.nextInt(5_000, 20_000) : (int) magnitude(random, 1, 400);
      double load = servers * oneOf(random, List.of(0.0, 1.0, 0.99, magnitude(random, 0.01, 10)));

      assertClose(Erlang.blocking(servers, load), Chain.of(servers, servers, load).full());
      assertClose(Erlang.waiting(servers, load), waiting(servers, load));
      assertThat(Erlang.blocking(0, load)).isEqualTo(1);
      assertThat(Erlang.blocking(servers + 1, load))
          .isLessThanOrEqualTo(Erlang.blocking(servers, load));
      assertThat(Erlang.waiting(servers, load * 1.1))
          .isGreaterThanOrEqualTo(Erlang.waiting(servers, load));
    }
  }

  @Seeds(value = 20, quick = 3)
  void searchesFindTheSmallestSolution(SeededRandom random) {
    for (int i = 0; i < 100; i++) {
      double load = magnitude(random, 0.001, 2_000);
      double limit = random.nextBoolean() ? magnitude(random, 1e-12, 1) : random.nextDouble();
      int lossy = Erlang.serversForBlocking(load, limit);
      int queued = Erlang.serversForWaiting(load, limit);

      assertThat(Erlang.blocking(lossy, load)).isLessThanOrEqualTo(limit);
      assertThat(Erlang.blocking(lossy - 1, load)).isGreaterThan(limit);
      assertThat(Erlang.waiting(queued, load)).isLessThanOrEqualTo(limit);
      assertThat(queued == 1 ? 1 : Erlang.waiting(queued - 1, load)).isGreaterThan(limit);
      // A limit that is met exactly is met.
      assertThat(Erlang.serversForBlocking(load, Erlang.blocking(lossy, load))).isEqualTo(lossy);
      assertThat(Erlang.serversForWaiting(load, Erlang.waiting(queued, load))).isEqualTo(queued);
      double belowOne = random.nextDouble(0.01, 1); // with one server, C equals the load
      assertThat(Erlang.serversForWaiting(belowOne, belowOne)).isEqualTo(1);
      assertThat(Erlang.serversForBlocking(load, 1)).isZero();
      assertThat(Erlang.serversForWaiting(0, limit)).isEqualTo(1);
      int servers = (int) magnitude(random, 1, 200);
      assertClose(
          Erlang.blocking(servers, Erlang.loadForBlocking(servers, limit)), limit, 1e-10, 0);
    }
  }

  @Seeds(value = 20, quick = 3)
  void boundedQueuesAgreeWithExactArithmetic(SeededRandom random) {
    for (int i = 0; i < 60; i++) {
      int servers = (int) magnitude(random, 1, 400);
      int capacity = servers + (int) magnitude(random, 0.3, i < 3 ? 5_000 : 100);
      Duration time = random.nextBoolean() ? Duration.ofSeconds(1) : serviceTime(random);
      double ratio =
          oneOf(random, List.of(1.0, random.nextDouble(0.5, 2), magnitude(random, 1e-4, 1e18)));
      double service = seconds(time);
      Rate arrivals = Rate.perSecond(servers * ratio / service);
      Chain chain = Chain.of(servers, capacity, servers * ratio);
      FiniteQueue queue = QueueModel.mmck(arrivals, time, servers, capacity);

      assertClose(queue.lossProbability(), chain.full(), 1e-9, 1e-290);
      double served = chain.busy() / service;
      assertMeans(queue, servers, served, service, chain.queued() / served);
      assertThat(queue.isApproximate()).isFalse();
      assertThat(queue.toString())
          .contains(
              "M/M/" + servers, arrivals.toString(), new Percent(queue.lossProbability()) + " are");
    }
  }

  @Seeds(value = 20, quick = 3)
  void unboundedQueuesAgreeWithExactArithmetic(SeededRandom random) {
    for (int i = 0; i < 40; i++) {
      int servers = (int) magnitude(random, 1, random.nextBoolean() ? 6 : 400);
      // With exactly one spare server, the two rates of the response time coincide.
      double load =
          servers > 1 && random.nextInt(3) == 0
              ? servers - 1
              : servers * random.nextDouble(0.02, 0.999);
      Duration time = random.nextBoolean() ? Duration.ofSeconds(1) : serviceTime(random);
      double service = seconds(time);
      double rate = load / service;
      Rate arrivals = Rate.perSecond(rate);
      double waiting = waiting(servers, load);
      double wait = waiting * service / (servers - load);
      MultiServerQueue queue = QueueModel.mmc(arrivals, time, servers);

      assertClose(queue.waitingProbability(), waiting, 1e-9, 1e-290);
      assertMeans(queue, servers, rate, service, wait);
      assertThat(queue.toString())
          .contains(
              "M/M/" + servers, arrivals.toString(), new Percent(queue.utilization()) + " util");
      double share = random.nextBoolean() ? random.nextDouble() : 1 - magnitude(random, 1e-6, 0.1);
      double waited = seconds(queue.waitPercentile(new Percent(share))) / service;
      double response = seconds(queue.responsePercentile(new Percent(share))) / service;
      assertClose(waitAbove(waited, servers, load), Math.min(waiting, 1 - share), 1e-3, 1e-290);
      assertClose(responseAbove(response, servers, load), 1 - share, 1e-4, 0);
      assertThat(queue.waitPercentile(Percent.of(0))).isZero();
      assertThat(queue.responsePercentile(Percent.of(0))).isZero();
      assertThat(QueueModel.mmc(arrivals, time, servers + 1).meanWait())
          .isLessThanOrEqualTo(queue.meanWait());

      double first = random.nextDouble(4);
      double second = random.nextDouble(4);
      QueueModel general = QueueModel.ggc(arrivals, time, servers, first, second);
      assertMeans(general, servers, rate, service, wait * (first + second) / 2);

      double light = rate / servers;
      double idle = 1 - load / servers;
      Duration deviation = time.multipliedBy(random.nextInt(30)).dividedBy(10);
      double moment = service * service + seconds(deviation) * seconds(deviation);
      QueueModel single = QueueModel.mg1(Rate.perSecond(light), time, deviation);
      assertMeans(single, 1, light, service, light * moment / (2 * idle));
      assertMeans(
          QueueModel.mm1(Rate.perSecond(light), time), 1, light, service, service / idle - service);
      assertThat(List.of(queue.isApproximate(), single.isApproximate(), general.isApproximate()))
          .containsExactly(false, false, true);
    }
  }

  @Seeds(value = 20, quick = 3)
  void poolsAreTheSmallestThatMeetTheirServiceLevel(SeededRandom random) {
    for (int i = 0; i < 60; i++) {
      double load = random.nextBoolean() ? random.nextInt(1, 30) : magnitude(random, 0.01, 200);
      Duration time = serviceTime(random);
      double late = magnitude(random, 1e-5, 0.9);
      boolean isWait = i % 2 == 0;
      double services =
          isWait
              ? magnitude(random, 0.01, 30)
              : -Math.log(late) * (1 + magnitude(random, 0.001, 5));
      Duration limit = Duration.ofNanos((long) (services * seconds(time) * 1e9));
      Percent share = new Percent(1 - late);
      ServiceLevel level =
          isWait ? ServiceLevel.ofWait(share, limit) : ServiceLevel.ofResponse(share, limit);
      double within = seconds(level.limit()) / seconds(time);

      int servers = MultiServerQueue.serversFor(Rate.of(load, time), time, level);

      assertThat(level.share()).isEqualTo(share);
      assertThat(level.measured() == ServiceLevel.Measured.WAIT).isEqualTo(isWait);
      assertThat((double) servers).isGreaterThan(load);
      assertThat(lateShare(isWait, within, servers, load)).isLessThan(late * (1 + 1e-6));
      if (servers - 1 > load) {
        assertThat(lateShare(isWait, within, servers - 1, load)).isGreaterThan(late * (1 - 1e-6));
      }
    }
  }

  @Seeds(value = 20, quick = 2)
  void agreesWithASimulation(SeededRandom random) {
    int servers = random.nextInt(1, 6);
    int capacity = servers + random.nextInt(6);
    Rate light = Rate.perSecond(servers * random.nextDouble(0.3, 0.6));
    Rate heavy = Rate.perSecond(servers * random.nextDouble(0.7, 2));
    Duration second = Duration.ofSeconds(1);
    MultiServerQueue open = QueueModel.mmc(light, second, servers);
    FiniteQueue bounded = QueueModel.mmck(heavy, second, servers, capacity);
    double p90 = seconds(open.responsePercentile(Percent.of(90)));

    Observed unbounded = simulate(random, light, servers, Integer.MAX_VALUE, p90);
    Observed lossy = simulate(random, heavy, servers, capacity, 0);

    assertClose(unbounded.response(), seconds(open.meanResponse()), 0.08, 0);
    assertClose(unbounded.late(), 0.1, 0, 0.025);
    assertClose(lossy.response(), seconds(bounded.meanResponse()), 0.05, 0);
    assertClose(lossy.lost(), bounded.lossProbability(), 0, 0.015);
  }

  private record Observed(double response, double late, double lost) {}

  private static Observed simulate(
      SeededRandom random, Rate rate, int servers, int capacity, double limit) {
    int arrivals = 150_000;
    PriorityQueue<Double> free = new PriorityQueue<>();
    PriorityQueue<Double> departures = new PriorityQueue<>();
    double now = 0;
    double sum = 0;
    double late = 0;
    double served = 0;
    for (int i = 0; i < arrivals; i++) {
      now += random.nextExponential() / rate.perSecond();
      while (!departures.isEmpty() && departures.element() <= now) {
        departures.remove();
      }
      if (departures.size() < capacity) {
        double start = free.size() < servers ? now : Math.max(now, free.remove());
        double end = start + random.nextExponential();
        free.add(end);
        departures.add(end);
        served++;
        sum += end - now;
        late += end - now > limit ? 1 : 0;
      }
    }
    return new Observed(sum / served, late / served, 1 - served / arrivals);
  }

  private static Duration serviceTime(SeededRandom random) {
    return Duration.ofNanos((long) magnitude(random, 1e6, 1e12));
  }

  private static void assertMeans(
      QueueModel queue, int servers, double served, double service, double wait) {
    assertClose(queue.throughput().perSecond(), served, 1e-9, 0);
    assertClose(queue.utilization(), served * service / servers, 1e-9, 0);
    assertClose(queue.meanWait(), wait);
    assertClose(queue.meanResponse(), wait + service);
    assertClose(queue.meanInSystem(), served * (wait + service), 1e-9, 0);
  }

  /** The states with a queue continue the chain of the loss system as a geometric series. */
  private static double waiting(int servers, double load) {
    double full = Chain.of(servers, servers, load).full();
    double queued = full * servers / (servers - load);
    return load >= servers ? 1 : queued / (1 - full + queued);
  }

  private static double lateShare(boolean isWait, double time, int servers, double load) {
    return isWait ? waitAbove(time, servers, load) : responseAbove(time, servers, load);
  }

  /** Here and below, the unit of time is the mean service time. */
  private static double waitAbove(double time, int servers, double load) {
    return waiting(servers, load) * Math.exp(-(servers - load) * time);
  }

  /** Convolves the wait with the service time, by Simpson's rule. */
  private static double responseAbove(double time, int servers, double load) {
    double spare = servers - load;
    double start = spare < 1 ? Math.max(0, time - 40 / (1 - spare)) : 0;
    double end = Math.min(time, spare > 1 ? 40 / (spare - 1) : time);
    int steps = 2_000;
    double sum = 0;
    for (int i = 0; i <= steps; i++) {
      double wait = start + (end - start) * i / steps;
      int weight = i == 0 || i == steps ? 1 : 2 + 2 * (i % 2);
      sum += weight * Math.exp(-spare * wait - (time - wait));
    }
    return Math.exp(-time) + waiting(servers, load) * sum * (end - start) / steps / 3;
  }
}
