package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The link from a bucket that an application has opened to its definition in the cluster. The
 * definition may not exist yet, because buckets can be opened before the cluster has formed.
 * Thread-safe.
 */
public final class Binding {
  /**
   * The bucket's definition, as resolved in one topology.
   *
   * @param table the replicas of each partition of the bucket
   * @param typeVersion the version of the value type that this binding writes, which is its index
   *     in {@link BucketDefinition#values}
   */
  public record Bound(
      Topology topology, BucketDefinition bucket, List<ReplicaSet> table, int typeVersion) {}

  public final Request.Define request;

  private volatile @Nullable Bound bound;

  /**
   * The topology in which this binding last looked up its bucket, or null before the first lookup.
   * It tells this bucket apart from a later bucket with the same name.
   */
  private volatile @Nullable Topology pinned;

  /**
   * The future of the latest request that asks the cluster to define the bucket, or null if none
   * was sent. Confined to the event loop.
   */
  @Nullable CompletableFuture<?> defineRequest;

  /** The size of the last cell that was read or written. Confined to the event loop. */
  int cellBytes;

  /** Whether the bucket was opened with a time to live, which its definition must then record. */
  private final boolean hasTimeToLive;

  public Binding(Request.Define request) {
    this(request, /* hasTimeToLive= */ false);
  }

  public Binding(Request.Define request, boolean hasTimeToLive) {
    this.request = request;
    this.hasTimeToLive = hasTimeToLive;
  }

  /** Returns the requests to send, in order, if {@link #resolve} has returned null. */
  public List<Request.Define> missingIn(Topology topology) {
    BucketDefinition bucket = topology.bucket(request.name());
    if (!hasTimeToLive) {
      return List.of(request);
    }
    return bucket != null && bucket.values().contains(request.value())
        ? List.of(request.markingTimeToLive())
        : List.of(request, request.markingTimeToLive());
  }

  /** Returns the latest definition that {@link #resolve} has returned. */
  BucketDefinition bucket() {
    return Objects.requireNonNull(bound).bucket();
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
    if (wasDroppedIn(topology)) {
      throw new KvException(
          "the bucket " + request.name() + " was dropped: open it again to create a new one");
    } else if (bucket == null) {
      return null;
    }
    request.requireCompatible(bucket);
    int typeVersion = bucket.values().indexOf(request.value());
    // Only the opening sets the mark, so a running process does not undo an operator's lifting.
    boolean isOpening = last == null || last.topology.clusterId() != topology.clusterId();
    if (typeVersion < 0 || (isOpening && hasTimeToLive && !bucket.hasTimeToLive())) {
      return null;
    }
    Bound next = new Bound(topology, bucket, topology.tableOf(bucket), typeVersion);
    pinned = topology;
    bound = next;
    return next;
  }

  /**
   * Returns whether the given topology no longer contains the bucket of this binding, even if it
   * has a new bucket with the same name.
   */
  public boolean wasDroppedIn(Topology topology) {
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

  /**
   * Returns whether {@code topology} is older than {@code other}. That happens when another thread
   * resolves a newer topology after the caller has read its own.
   */
  private static boolean isOlder(Topology topology, Topology other) {
    return topology.clusterId() == other.clusterId() && other.isNewerThan(topology);
  }
}
