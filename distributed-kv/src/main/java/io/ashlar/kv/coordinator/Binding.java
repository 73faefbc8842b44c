package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The link from a bucket that an application has opened to its definition in the cluster. The
 * definition may not exist yet, because buckets can be opened before the cluster has formed.
 * Thread-safe.
 */
public final class Binding {
  /**
   * A definition in one topology.
   *
   * @param type the version of the value's type that this binding writes
   */
  public record Bound(
      Topology topology, BucketDefinition bucket, List<ReplicaSet> table, int type) {}

  public final Request.Define request;

  private volatile @Nullable Bound bound;

  /** The topology that has decided which bucket the name means, or null if none has yet. */
  private volatile @Nullable Topology pinned;

  /** The request to define the bucket, while it is in progress. Confined to the event loop. */
  @Nullable CompletableFuture<?> definition;

  /** The size of the last cell that was read or written. Confined to the event loop. */
  int cellBytes;

  public Binding(Request.Define request) {
    this.request = request;
  }

  /**
   * Returns the definition, or null if the cluster has yet to create or extend it.
   *
   * @throws KvException if the bucket is defined differently, or was dropped
   */
  @SuppressWarnings("ReferenceEquality") // comparing the content would cost more than resolving
  public @Nullable Bound resolve(Topology topology) {
    Bound last = bound;
    if (last != null && (last.topology == topology || isOlder(topology, last.topology))) {
      return last;
    }
    BucketDefinition bucket = topology.bucket(request.name());
    if (isOfEarlierBucket(topology)) {
      throw new KvException(
          "the bucket " + request.name() + " was dropped: open it again to create a new one");
    } else if (bucket == null) {
      return null;
    }
    request.requireCompatible(bucket);
    int type = bucket.values().indexOf(request.value());
    if (type < 0) {
      return null;
    }
    Bound next = new Bound(topology, bucket, topology.tableOf(bucket), type);
    pinned = topology;
    bound = next;
    return next;
  }

  /** Returns whether the bucket that this was bound to has been dropped. */
  public boolean isOfEarlierBucket(Topology topology) {
    Topology last = pinned;
    if (last == null || last.clusterId() != topology.clusterId()) {
      return false;
    }
    BucketDefinition own = last.bucket(request.name());
    BucketDefinition bucket = topology.bucket(request.name());
    return own == null || bucket == null || bucket.id() != own.id();
  }

  /**
   * Pins this binding to the bucket that has its name in the given topology, so that it never
   * creates or uses a later bucket with the same name. If there is no such bucket, it counts as
   * dropped.
   */
  public void pin(Topology topology) {
    pinned = topology;
  }

  /** Returns whether another thread has bound a newer topology than the caller has read. */
  private static boolean isOlder(Topology topology, Topology other) {
    return topology.clusterId() == other.clusterId() && other.isNewerThan(topology);
  }
}
