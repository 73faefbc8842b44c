package io.ashlar.rpc.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.loadbalancer.Endpoint;
import java.util.HashSet;
import java.util.Set;

/** The endpoints that the attempts of one call went to. Thread-safe, because hedges overlap. */
final class TriedEndpoints {
  private final long startNanos;

  @GuardedBy("this")
  private final Set<String> ids = new HashSet<>();

  @GuardedBy("this")
  private int attempts;

  @GuardedBy("this")
  private boolean racing;

  private TriedEndpoints(long startNanos, int attempts, boolean racing) {
    this.startNanos = startNanos;
    this.attempts = attempts;
    this.racing = racing;
  }

  /** Begins with the endpoint of a first attempt, or with none if it had no connection. */
  static TriedEndpoints after(ClientCall first) {
    TriedEndpoints tried = new TriedEndpoints(first.startNanos(), first.attempt(), false);
    Endpoint endpoint = first.endpoint();
    if (endpoint != null) {
      tried.add(endpoint);
    }
    return tried;
  }

  /**
   * Returns an empty set.
   *
   * @param racing whether attempts overlap, so that a slow server must not get the second one
   */
  static TriedEndpoints before(ClientCall template, boolean racing) {
    return new TriedEndpoints(template.startNanos(), 0, racing);
  }

  /** Returns when the first attempt began. */
  long startNanos() {
    return startNanos;
  }

  /**
   * Returns whether an attempt must fail if no untried endpoint is left, instead of reusing one.
   */
  synchronized boolean allowsOnlyOthers() {
    return racing;
  }

  /** Records that all hedged attempts have failed, so the next attempt may reuse an endpoint. */
  synchronized void endRace() {
    racing = false;
  }

  synchronized void add(Endpoint endpoint) {
    ids.add(endpoint.id());
  }

  synchronized boolean contains(Endpoint endpoint) {
    return ids.contains(endpoint.id());
  }

  /** Whether an attempt has gone to an endpoint. */
  synchronized boolean isBegun() {
    return !ids.isEmpty();
  }

  synchronized int nextAttempt() {
    return ++attempts;
  }
}
