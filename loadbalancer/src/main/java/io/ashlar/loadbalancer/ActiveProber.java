package io.ashlar.loadbalancer;

import io.ashlar.loadbalancer.health.ActiveChecks;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs active health checks, on an independent schedule for each member. The next probe is
 * scheduled when the last one has completed, so probes of a member never overlap.
 *
 * <p>Thread-safe. {@link #follow} is called under the balancer's lock.
 */
final class ActiveProber {
  private final ActiveChecks checks;
  private final ScheduledExecutorService scheduler;
  private final Supplier<? extends RandomGenerator> random;
  private final HealthTracker healthTracker;
  private final ClusterContext clusterContext;

  /** Runs a change of health under the balancer's lock, and publishes it. */
  private final Consumer<Runnable> change;

  /** Guarded by the balancer's lock. */
  private final Map<Member, ProbeTask> running = new HashMap<>();

  ActiveProber(
      ActiveChecks checks,
      ScheduledExecutorService scheduler,
      Supplier<? extends RandomGenerator> random,
      HealthTracker healthTracker,
      ClusterContext clusterContext,
      Consumer<Runnable> change) {
    this.checks = checks;
    this.scheduler = scheduler;
    this.random = random;
    this.healthTracker = healthTracker;
    this.clusterContext = clusterContext;
    this.change = change;
  }

  /** Starts probing new members, and stops probing members that have left. */
  void follow(Set<Member> members) {
    running
        .entrySet()
        .removeIf(entry -> {
          boolean left = !members.contains(entry.getKey());
          entry.getValue().isStopped |= left;
          return left;
        });
    for (Member member : members) {
      if (!running.containsKey(member)) {
        ProbeTask task = new ProbeTask(member);
        running.put(member, task);
        // Spread over an interval, so that members which joined together are not probed together.
        task.scheduleProbe((long) (random.get().nextDouble() * checks.fastInterval().toNanos()));
      }
    }
  }

  private final class ProbeTask {
    private final Member member;

    /** Consecutive probes that contradict the state. Used by one probe at a time. */
    private int contradictions;

    /** Used by one probe at a time. */
    private boolean hasProbed;

    private volatile boolean isStopped;

    ProbeTask(Member member) {
      this.member = member;
    }

    void scheduleProbe(long delayNanos) {
      try {
        var _ = scheduler.schedule(this::probe, delayNanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        isStopped = true; // The owner of the scheduler has shut it down.
      }
    }

    private void probe() {
      if (isStopped) {
        return;
      }
      CompletableFuture<Boolean> result = new CompletableFuture<>();
      ScheduledFuture<?> timer =
          scheduler.schedule(
              () -> result.complete(false), checks.timeout().toNanos(), TimeUnit.NANOSECONDS);
      var _ =
          result.whenComplete((healthy, failure) -> {
            timer.cancel(false);
            onResult(Boolean.TRUE.equals(healthy), failure);
          });
      sendProbe()
          .whenComplete((healthy, failure) -> {
            if (failure == null) {
              result.complete(healthy);
            } else {
              result.completeExceptionally(failure);
            }
          });
    }

    private CompletionStage<Boolean> sendProbe() {
      try {
        return checks.probe().probe(member.endpoint(), checks.timeout());
      } catch (Throwable e) {
        return CompletableFuture.failedFuture(e);
      }
    }

    private void onResult(boolean healthy, @Nullable Throwable failure) {
      if (isStopped) {
        return;
      }

      int threshold = healthy ? checks.rise() : checks.fall();
      int requiredProbes = hasProbed ? threshold : 1; // The first probe decides alone.
      if (healthy != member.has(HealthReason.PROBE_FAILED)) {
        contradictions = 0;
      } else if (++contradictions >= requiredProbes) {
        contradictions = 0;
        changeHealth(healthy, failure);
      }
      hasProbed = true;
      clusterContext
          .now(); // Updates the weights, even if the balancer is only used through pick().
      long interval = (contradictions > 0 ? checks.fastInterval() : checks.interval()).toNanos();
      scheduleProbe((long) (interval * (1 - checks.jitter() * random.get().nextDouble())));
    }

    private void changeHealth(boolean healthy, @Nullable Throwable failure) {
      String why = failure == null ? "probes fail" : "probes fail: " + failure;
      change.accept(() -> {
        if (isStopped) {
          return; // The checks have just been removed, so no later probe would clear the reason.
        }
        if (healthy) {
          healthTracker.clear(member, HealthReason.PROBE_FAILED, "probes succeed");
        } else {
          healthTracker.raise(member, HealthReason.PROBE_FAILED, why);
        }
      });
    }
  }
}
