package io.ashlar.loadbalancer;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets and clears the reasons why members are unhealthy, and logs the changes. Thread-safe.
 *
 * <p>A change is logged by {@link #logChanges}, after the balancer has published it. So a slow or
 * broken log delays no change.
 */
final class HealthTracker {
  private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);

  private static final String CHANGED = "{} of {} was {}, is {}: {}";

  private record Change(String endpoint, HealthState from, HealthState to, String why) {}

  private final String balancer;
  private final LongAdder ejections = new LongAdder();
  private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

  HealthTracker(String balancer) {
    this.balancer = balancer;
  }

  /** Returns whether the reason is new. */
  boolean raise(Member member, HealthReason reason, String why) {
    HealthState before = member.health();
    if (!member.raise(reason)) {
      return false;
    }
    if (reason == HealthReason.EJECTED) {
      ejections.increment();
    }
    changes.add(new Change(member.endpoint().id(), before, member.health(), why));
    return true;
  }

  /** Returns whether the reason was there. */
  boolean clear(Member member, HealthReason reason, String why) {
    HealthState before = member.health();
    if (!member.clear(reason)) {
      return false;
    }
    changes.add(new Change(member.endpoint().id(), before, member.health(), why));
    return true;
  }

  /** Logs an exception, most likely of a policy. The balancer publishes the change again soon. */
  void logPublishFailure(Throwable e) {
    BestEffort.run(
        () -> LOG.error("cannot publish the latest health of the endpoints of {}", balancer, e));
  }

  long ejections() {
    return ejections.sum();
  }

  /** Logs all changes since the last call. Called without the balancer's lock. */
  void logChanges() {
    for (Change change = changes.poll(); change != null; change = changes.poll()) {
      Change next = change;
      BestEffort.run(() -> log(next));
    }
  }

  private void log(Change change) {
    Object[] words = {change.endpoint, balancer, change.from, change.to, change.why};
    if (change.to == HealthState.UNHEALTHY) {
      LOG.warn(CHANGED, words);
    } else {
      LOG.info(CHANGED, words);
    }
  }
}
