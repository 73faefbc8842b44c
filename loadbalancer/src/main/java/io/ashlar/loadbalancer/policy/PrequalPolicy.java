package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.ClusterSnapshot;
import io.ashlar.loadbalancer.Member;
import io.ashlar.resilience.concurrent.FailureLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.slf4j.LoggerFactory;

/**
 * Probes a few endpoints for their load, and sends the call to one with a low load.
 *
 * <p>A balancer that is one of many only sees a small part of an endpoint's load. So each pick also
 * probes some random members, and their responses serve later picks: no pick waits for a response.
 * The latest probed members are the pool of candidates, and each response is used once.
 *
 * <p><b>Hot and cold.</b> The latency shows how fast an endpoint has been, and the number of
 * running calls how slow it will soon be. A member is hot if it has more running calls than a
 * certain share of all members. The fastest cold member gets the call. Only if all are hot, the one
 * with the fewest calls gets it.
 *
 * <p>The limit between hot and cold is a quantile of the observed numbers of running calls. Each
 * observation moves it slightly up or down, in the ratio of the quantile (frugal streaming: Ma,
 * Muthukrishnan and Sandler, 2013).
 *
 * <p>If endpoints do not respond to probes, the balancer's own counts replace the reports.
 *
 * <p>Wydrowski, Kleinberg, Rumble and Archer, Load is not what you should balance: Introducing
 * Prequal, NSDI 2024.
 */
final class PrequalPolicy implements BalancingPolicy {
  /** The number of members that each pick probes. */
  private static final int PROBES = 3;

  /**
   * The size of the pool; a power of two. The paper uses 16, but with few calls, a response from
   * sixteen probes ago is outdated.
   */
  private static final int POOL_SIZE = 8;

  /** The share of cold members. */
  private static final double COLD_QUANTILE = 0.84;

  /** The relative change of the limit by one observation. */
  private static final double STEP = 0.05;

  private final PolicyContext context;
  private final LoadProbe probe;
  private final Bound bound = new Bound();

  PrequalPolicy(LoadProbe probe, PolicyContext context) {
    FailureLog failures =
        new FailureLog(
            LoggerFactory.getLogger(PrequalPolicy.class), "the load probe", String::valueOf);
    this.probe =
        (endpoint, callback) -> {
          try {
            probe.send(endpoint, callback);
          } catch (Throwable e) {
            failures.failed(e);
          }
        };
    this.context = context;
  }

  @Override
  public Picker picker(ClusterSnapshot snapshot) {
    return new ProbingPicker(new CandidateSet(snapshot), probe, bound, context);
  }

  /**
   * The number of running calls above which a member is hot. Written by all picks; some updates may
   * be lost.
   */
  private static final class Bound {
    private volatile double inFlight;

    void observe(double seen) {
      double threshold = inFlight;
      double step = STEP * (1 + threshold);
      inFlight =
          seen > threshold
              ? threshold + COLD_QUANTILE * step
              : Math.max(0, threshold - (1 - COLD_QUANTILE) * step);
    }
  }

  private static final class ProbingPicker implements Picker {
    private final CandidateSet choice;
    private final AliasSampler sampler;
    private final LoadProbe probe;
    private final Bound bound;
    private final PolicyContext context;

    /** The places of the latest probed members. */
    private final AtomicIntegerArray pool = new AtomicIntegerArray(POOL_SIZE);

    private final AtomicInteger probeCount = new AtomicInteger();

    /**
     * The receivers of the members' responses, by place. Created once, so that a pick allocates
     * nothing.
     */
    private final List<Consumer<LoadReport>> reports = new ArrayList<>();

    ProbingPicker(CandidateSet choice, LoadProbe probe, Bound bound, PolicyContext context) {
      this.choice = choice;
      this.sampler = new AliasSampler(choice);
      this.probe = probe;
      this.bound = bound;
      this.context = context;
      for (int place = 0; place < choice.size(); place++) {
        reports.add(choice.member(place)::report);
      }
      RandomGenerator random = context.random().get();
      for (int slot = 0; slot < POOL_SIZE && choice.size() > 0; slot++) {
        pool.set(slot, sampler.draw(random.nextLong()));
      }
    }

    @Override
    public int pick() {
      return pick(0, index -> false);
    }

    @Override
    public int pick(long hash, IntPredicate rejected) {
      if (choice.size() == 0) {
        return NONE;
      }
      RandomGenerator random = context.random().get();
      int place = takeBest(rejected, /* reported= */ true);
      if (place == NONE) {
        place = takeBest(rejected, /* reported= */ false);
      }
      for (int sent = 0; sent < PROBES; sent++) {
        int next = sampler.draw(random.nextLong());
        pool.set(probeCount.getAndIncrement() & (POOL_SIZE - 1), next);
        probe.send(choice.member(next).endpoint(), reports.get(next));
      }
      if (place == NONE) {
        place = choice.drawOther(sampler, rejected, random);
      }
      return place == NONE ? NONE : choice.index(place);
    }

    /**
     * Removes the best place from the pool and returns it, or {@link Picker#NONE} if no member
     * qualifies. Also updates the limit between hot and cold.
     *
     * @param reported whether only members with a report are considered
     */
    private int takeBest(IntPredicate rejected, boolean reported) {
      double hotThreshold = bound.inFlight;
      int best = NONE;
      int bestSlot = 0;
      double fewest = Double.POSITIVE_INFINITY; // of the hot members
      double fastest = Double.POSITIVE_INFINITY; // of the cold members
      int start = probeCount.get();
      // Start with the most recently probed member. No earlier pick has had the chance to remove it
      // from the pool, so the limit between hot and cold is learned from an unbiased sample.
      for (int age = 1; age <= POOL_SIZE; age++) {
        int slot = (start - age) & (POOL_SIZE - 1);
        int place = pool.get(slot);
        if (place == NONE) {
          continue;
        }
        Member member = choice.member(place);
        int inFlight = reported ? member.reportedInFlight() : member.inFlight();
        if (inFlight < 0 || rejected.test(choice.index(place))) {
          continue;
        }
        double load = inFlight * choice.scale(place);
        if (best == NONE) {
          bound.observe(load);
        }
        boolean fails = CostFunction.isOutlier(member);
        if (load > hotThreshold || fails) {
          double calls = CostFunction.loadCost(member, load + 1);
          if (fastest == Double.POSITIVE_INFINITY && calls < fewest) {
            fewest = calls;
            best = place;
            bestSlot = slot;
          }
        } else {
          double latency =
              reported ? member.reportedLatencyNanos() : member.latencyNanos() * (load + 1);
          if (latency * member.errorPenalty() < fastest) {
            fastest = latency * member.errorPenalty();
            best = place;
            bestSlot = slot;
          }
        }
      }
      if (best != NONE) {
        pool.compareAndSet(bestSlot, best, NONE);
      }
      return best;
    }

    @Override
    public String reason(int index) {
      return "best of the last "
          + POOL_SIZE
          + " asked: the fastest with at most "
          + Math.round(bound.inFlight)
          + " calls in flight, or else the one with the fewest";
    }
  }
}
