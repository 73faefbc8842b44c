package io.ashlar.resilience.call;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that one attempt of a retry or a hedge has used, so that a load balancer can avoid
 * them in later attempts. Calls within one attempt do not affect each other. Thread-safe, because
 * the attempts of a hedge overlap.
 */
public final class TriedEndpoints {
  private static final AtomicReferenceFieldUpdater<TriedEndpoints, Node> LATEST =
      AtomicReferenceFieldUpdater.newUpdater(TriedEndpoints.class, Node.class, "latest");

  private record Node(Object balancer, String id, @Nullable Node earlier) {}

  /** The attempt of the enclosing retry or hedge. */
  private final @Nullable TriedEndpoints outer;

  /** The attempt that this one repeats. */
  private final @Nullable TriedEndpoints previous;

  /** Whether a hedge has started this attempt while the previous one was still running. */
  private final boolean isExtra;

  private volatile @Nullable Node latest;

  /** Creates a first attempt. */
  TriedEndpoints(@Nullable TriedEndpoints outer) {
    this(outer, null, /* isExtra= */ false);
  }

  private TriedEndpoints(
      @Nullable TriedEndpoints outer, @Nullable TriedEndpoints previous, boolean isExtra) {
    this.outer = outer;
    this.previous = previous;
    this.isExtra = isExtra;
  }

  TriedEndpoints next() {
    return new TriedEndpoints(outer, this, /* isExtra= */ false);
  }

  TriedEndpoints extra() {
    return new TriedEndpoints(outer, this, /* isExtra= */ true);
  }

  /** Returns whether this attempt, or one that encloses it, is an extra attempt of a hedge. */
  public boolean isExtraAttempt() {
    return isExtra || (outer != null && outer.isExtraAttempt());
  }

  /** Returns whether this attempt, or one that encloses it, repeats another. */
  public boolean isRepetition() {
    return previous != null || (outer != null && outer.isRepetition());
  }

  /** Returns the ids of a balancer's endpoints that earlier attempts have used. */
  public Set<String> earlierIds(Object balancer) {
    Set<String> ids = outer == null ? new HashSet<>() : outer.earlierIds(balancer);
    for (TriedEndpoints attempt = previous; attempt != null; attempt = attempt.previous) {
      for (Node each = attempt.latest; each != null; each = each.earlier) {
        if (each.balancer.equals(balancer)) {
          ids.add(each.id);
        }
      }
    }
    return ids;
  }

  /** Notes that this attempt, and so each one that encloses it, uses an endpoint. */
  public void add(Object balancer, String id) {
    for (Node each = latest; each != null; each = each.earlier) {
      if (each.balancer.equals(balancer) && each.id.equals(id)) {
        return;
      }
    }
    LATEST.updateAndGet(this, earlier -> new Node(balancer, id, earlier));
    if (outer != null) {
      outer.add(balancer, id);
    }
  }
}
