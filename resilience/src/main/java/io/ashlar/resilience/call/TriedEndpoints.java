package io.ashlar.resilience.call;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that the attempts of one call have used, so that a load balancer inside a retry or
 * a hedge can avoid them. Thread-safe, because the attempts of a hedge overlap.
 */
public final class TriedEndpoints {
  private static final AtomicReferenceFieldUpdater<TriedEndpoints, Node> LATEST =
      AtomicReferenceFieldUpdater.newUpdater(TriedEndpoints.class, Node.class, "latest");

  private record Node(String id, @Nullable Node earlier) {}

  private volatile @Nullable Node latest;

  TriedEndpoints() {}

  /** Returns whether no endpoint was used yet. */
  public boolean isEmpty() {
    return latest == null;
  }

  /** Returns the ids of the endpoints that were used so far. */
  public Set<String> ids() {
    Set<String> ids = new HashSet<>();
    for (Node each = latest; each != null; each = each.earlier) {
      ids.add(each.id);
    }
    return ids;
  }

  /** Notes that an attempt uses an endpoint. */
  public void add(String id) {
    if (isEmpty() || !ids().contains(id)) {
      LATEST.updateAndGet(this, earlier -> new Node(id, earlier));
    }
  }
}
