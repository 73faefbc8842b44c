package io.ashlar.resilience.adaptive;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.VirtualTime;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.PriorityQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the algorithms make of a service that changes: workers behind one queue, exponential service
 * times, callers that come at their own pace at twice what can be served; then at 30 % of it. Each
 * phase lasts a minute, all of it virtual. Printed for each phase: calls served, as a share of what
 * could be (in the last phase, of what was requested), the median latency in milliseconds, and the
 * highest limit.
 */
@Tag("ci")
class LimitPhasesTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final int PHASE_SECONDS = 60;
  private static final int SEEDS = Integer.getInteger("ashlar.seeds", Tier.select(2, 2, 20));

  private record Phase(int workers, double serviceMillis, double load) {
    double perSecond() {
      return workers * 1_000 / serviceMillis;
    }
  }

  private static final Phase[] PHASES = {
    new Phase(10, 10, 2),
    new Phase(5, 10, 2),
    new Phase(20, 10, 2),
    new Phase(10, 30, 2),
    new Phase(10, 10, 0.3),
  };

  private record Call(long permit, long begin) {}

  private record Event(long time, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(time, other.time);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  /** What was seen in one phase. */
  private static final class Seen {
    private final long[] latencies = new long[130_000];
    private int asked;
    private int served;
    private int highestLimit;

    double share(Phase phase) {
      return phase.load < 1
          ? (double) served / asked
          : served / (phase.perSecond() * PHASE_SECONDS);
    }

    double medianMillis() {
      long[] sorted = Arrays.copyOf(latencies, served);
      Arrays.sort(sorted);
      return sorted[served / 2] / 1e6;
    }
  }

  private static final class Run {
    private final VirtualTime clock = new VirtualTime(0);
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final ArrayDeque<Call> queue = new ArrayDeque<>();
    private final Phase[] phases;
    private final Seen[] seen;
    private final AdaptiveBulkhead bulkhead;
    private final SeededRandom arrivals;
    private final SeededRandom services;
    private final double overload;
    private long order;
    private int busy;

    Run(Phase[] phases, AdaptiveBulkheadBuilder options, double overload, long seed) {
      this.phases = phases;
      this.overload = overload;
      this.seen = new Seen[phases.length];
      this.bulkhead = options.ticker(clock).build();
      arrivals = SeededRandom.of(seed).fork("arrivals");
      services = SeededRandom.of(seed).fork("services");
      Arrays.setAll(seen, i -> new Seen());
      arrive();
      while (clock.now() < phases.length * PHASE_SECONDS * SECOND) {
        Event event = events.remove();
        clock.set(event.time);
        event.action.run();
      }
    }

    private int index() {
      return (int) Math.min(clock.now() / (PHASE_SECONDS * SECOND), phases.length - 1);
    }

    private Phase phase() {
      return phases[index()];
    }

    private void after(double seconds, Runnable action) {
      events.add(new Event(clock.now() + (long) (seconds * SECOND), order++, action));
    }

    private void arrive() {
      Phase phase = phase();
      double load = phase.load > 1 ? phase.load / 2 * overload : phase.load;
      after(
          arrivals.nextExponential() / (load * phase.perSecond()),
          () -> {
            Seen now = seen[index()];
            now.asked++;
            now.highestLimit = Math.max(now.highestLimit, bulkhead.limit());
            long permit = bulkhead.tryAcquire();
            if (permit != 0) {
              queue.add(new Call(permit, clock.now()));
              work();
            }
            arrive();
          });
    }

    private void work() {
      while (busy < phase().workers && !queue.isEmpty()) {
        busy++;
        Call call = queue.remove();
        after(
            services.nextExponential() * phase().serviceMillis / 1_000,
            () -> {
              busy--;
              Seen now = seen[index()];
              now.latencies[now.served++] = clock.now() - call.begin;
              bulkhead.release(call.permit, Outcome.SUCCESS);
              work();
            });
      }
    }

    void print(String name) {
      StringBuilder line = new StringBuilder(String.format("phases, %-28s", name));
      for (int i = 0; i < phases.length; i++) {
        line.append(
            String.format(
                " | %5.1f %% %6.1f ms %4d",
                100 * seen[i].share(phases[i]), seen[i].medianMillis(), seen[i].highestLimit));
      }
      System.out.println(line);
    }
  }

  /** Served shares and median latencies of each phase, by the mean over the seeds. */
  private static double[][] means(Supplier<AdaptiveBulkheadBuilder> options, double overload) {
    double[][] means = new double[2][PHASES.length];
    for (int seed = 1; seed <= SEEDS; seed++) {
      Run run = new Run(PHASES, options.get(), overload, seed);
      for (int i = 0; i < PHASES.length; i++) {
        means[0][i] += 100 * run.seen[i].share(PHASES[i]) / SEEDS;
        means[1][i] += run.seen[i].medianMillis() / SEEDS;
      }
    }
    return means;
  }

  private static AdaptiveBulkheadBuilder shortQueue() {
    return AdaptiveBulkhead.builder(ConcurrencyLimit.shortQueue())
        .window(ofMillis(200), ofSeconds(1))
        .minimumSamples(50);
  }

  /** In every phase the workers stay busy, and calls wait only briefly. */
  @ParameterizedTest
  @Tag("behaviour")
  @ValueSource(doubles = {2, 1.1})
  void shortQueueAchievesNearlyFullThroughput(double overload) {

    double[][] ours = means(LimitPhasesTest::shortQueue, overload);

    for (int i = 0; i < PHASES.length; i++) {
      System.out.printf(
          "phases, %.1fx, phase %d, %d seeds: short queue %5.1f %% %5.1f ms%n",
          overload, i + 1, SEEDS, ours[0][i], ours[1][i]);
      assertThat(ours[0][i]).as("served in phase %d", i).isGreaterThan(93);
      assertThat(ours[1][i]).as("median in phase %d", i).isLessThan(2 * PHASES[i].serviceMillis);
    }
  }

  /** Runs away, collapses, never comes back: none of it happens. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 4})
  void adaptsWhenCapacityFallsAndRecovers(long seed) {
    Run run = new Run(PHASES, shortQueue(), 2, seed);
    run.print("short queue, seed " + seed);

    for (int i = 0; i < PHASES.length; i++) {
      assertThat(run.seen[i].share(PHASES[i])).as("phase %d", i).isGreaterThan(0.95);
      assertThat(run.seen[i].highestLimit).as("phase %d", i).isLessThanOrEqualTo(40);
    }
    assertThat(run.seen[4].share(PHASES[4])).isGreaterThan(0.999);
    assertThat(run.bulkhead.limit()).isGreaterThanOrEqualTo(6);
  }

  /**
   * Half an hour of overload on five workers. The limit stays below three times as many. Red when
   * the queue is not drained.
   */
  @Test
  @Tag("behaviour")
  void doesNotDriftUnderSustainedOverload() {

    assertThat(highestInHalfAnHour(shortQueue())).isLessThanOrEqualTo(15);
  }

  private static int highestInHalfAnHour(AdaptiveBulkheadBuilder options) {
    Phase[] half = new Phase[30];
    Arrays.fill(half, new Phase(5, 10, 2));
    Run run = new Run(half, options, 2, 1);
    return Arrays.stream(run.seen).skip(1).mapToInt(seen -> seen.highestLimit).max().orElseThrow();
  }
}
