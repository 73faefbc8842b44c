package io.ashlar.kv.replica;

import io.ashlar.kv.memory.Watermark;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.storage.ShardStore;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.loadbalancer.hash.Murmur3;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The shards that the topology assigns to this node in one store (memory or disk). */
final class LocalShards {
  final ReplicaSettings settings;
  final Lane lane;
  final ShardStore store;

  private final Map<Shard, Long> actors = new HashMap<>();

  Topology topology = Topology.NONE;

  /** This node's id, or 0 if it is not a member. */
  int self;

  /** This node, or null if the cluster has not registered this start. */
  @Nullable Member registered;

  /** In the order of buckets and partitions. */
  List<HeldShard> all = List.of();

  /**
   * The shards that have changed since their last review, or whose review waits for time to pass.
   */
  final Queue<HeldShard> toReview = new ArrayDeque<>();

  /** The sums over all shards, each as of its last {@link #count}. */
  ShardTotals totals = ShardTotals.ZERO;

  /** The shards of each bucket by partition; null where this node is not a replica. */
  private Map<Integer, @Nullable HeldShard[]> buckets = new HashMap<>();

  /**
   * The id of the bucket in the last lookup, or 0 if there was none. Its shards are cached, because
   * the next lookup is usually for the same bucket.
   */
  private int lastBucket;

  private @Nullable HeldShard @Nullable [] lastShards;

  LocalShards(ReplicaSettings settings, Lane lane, ShardStore store) {
    this.settings = settings;
    this.lane = lane;
    this.store = store;
  }

  /**
   * Opens new shards, and deletes those that have moved away or were dropped. That happens in one
   * step with the change of the topology, so no clean-up is left to hit a shard that returns.
   *
   * @return whether the layout or this node's incarnation has changed, which voids all progress
   */
  boolean adopt(Topology next) {
    Member member = next.member(settings.name());
    Member registration = member != null && member.run() == settings.run() ? member : null;
    long previousIncarnation = incarnation();
    registered = registration;
    boolean mustRestart =
        next.layout() != topology.layout() || incarnation() != previousIncarnation;
    self = member == null ? 0 : member.id();
    if (next.layout() != topology.layout() && !all.isEmpty()) {
      // Delete the shards that are still being copied, so that each copy starts again in the new
      // layout. This node may have missed the end of an earlier move. What it copied then could
      // contain writes that the current replicas lack, although they have sealed those counters.
      retain(
          all.stream()
              .filter(held -> isCurrentIn(next, held))
              .map(held -> held.shard)
              .collect(Collectors.toSet()));
    }
    topology = next;

    Map<Integer, @Nullable HeldShard[]> earlier = mustRestart ? Map.of() : buckets;
    buckets = new HashMap<>();
    lastBucket = 0;
    lastShards = null;
    all = new ArrayList<>();
    for (BucketDefinition bucket : next.buckets()) {
      if (Lane.of(bucket.storage()) == lane) {
        @Nullable HeldShard[] kept = earlier.get(bucket.id());
        @Nullable HeldShard[] shards = kept != null ? kept : open(bucket);
        buckets.put(bucket.id(), shards);
        for (HeldShard held : shards) {
          if (held != null) {
            all.add(held);
          }
        }
      }
    }
    if (mustRestart || !buckets.keySet().containsAll(earlier.keySet())) {
      retain(all.stream().map(held -> held.shard).collect(Collectors.toSet()));
    }
    reviewAll();
    return mustRestart;
  }

  /** A topology can change what each shard may do. The totals must not be partial meanwhile. */
  private void reviewAll() {
    toReview.clear();
    totals = ShardTotals.ZERO;
    for (HeldShard held : all) {
      held.needsReview = false;
      held.counted = ShardTotals.ZERO;
      held.markChanged();
      count(held);
    }
  }

  /** Brings a shard's part of the totals up to date. */
  void count(HeldShard held) {
    ShardTotals current = held.totals();
    totals = totals.replacing(held.counted, current);
    held.counted = current;
  }

  private boolean isCurrentIn(Topology next, HeldShard held) {
    List<ReplicaSet> table = next.tables().getOrDefault(held.bucket.replicas(), List.of());
    return held.partition < table.size() && table.get(held.partition).isCurrent(self);
  }

  private void retain(Set<Shard> kept) {
    store.retain(kept);
    actors.keySet().retainAll(kept);
  }

  private @Nullable HeldShard[] open(BucketDefinition bucket) {
    List<ReplicaSet> table = topology.tableOf(bucket);
    @Nullable HeldShard[] shards = new HeldShard[table.size()];
    Map<SharedSummaries.Direction, SharedSummaries> summaries = new HashMap<>();
    for (int partition = 0; partition < shards.length; partition++) {
      ReplicaSet replicas = table.get(partition);
      if (replicas.contains(self)) {
        Shard shard = store.open(bucket.id(), partition, bucket.storage());
        HeldShard held =
            new HeldShard(bucket, partition, shard, replicas, self, summaries, toReview);
        shard.observe(held::markChanged);
        shards[partition] = held;
      }
    }
    return shards;
  }

  long incarnation() {
    return registered == null ? 0 : registered.incarnation();
  }

  boolean isServing() {
    return registered != null && registered.isServing();
  }

  /** Returns whether this node has every write that it has ever acknowledged in a bucket. */
  boolean isComplete(BucketDefinition bucket) {
    return registered != null
        && store.lastCompleteIncarnation(bucket.storage()) >= registered.served();
  }

  /** Returns the shard of a key or a prefix, or null. */
  @Nullable HeldShard find(byte[] key) {
    return key.length < KeyLayout.PREFIX_SIZE
        ? null
        : find(KeyLayout.bucket(key), KeyLayout.partition(key));
  }

  @Nullable HeldShard find(int bucket, int partition) {
    if (bucket != lastBucket) {
      lastBucket = bucket;
      lastShards = buckets.get(bucket);
    }
    @Nullable HeldShard[] shards = lastShards;
    return shards == null || partition >= shards.length ? null : shards[partition];
  }

  /** Returns whether a shard still belongs to the current layout. */
  boolean holds(HeldShard held) {
    return held.equals(find(held.bucket.id(), held.partition));
  }

  /** Returns the summaries of the shards of a bucket that one member can pull from another. */
  SharedSummaries shared(int bucket, int puller, int source) {
    HeldShard any = null;
    for (int partition = 0; any == null && partition < topology.partitions(); partition++) {
      any = find(bucket, partition);
    }
    return any == null
        ? new SharedSummaries(List.of())
        : any.bucketSummaries.computeIfAbsent(
            new SharedSummaries.Direction(puller, source), _ -> summarize(bucket, puller, source));
  }

  private SharedSummaries summarize(int bucket, int puller, int source) {
    List<ShardSummary> summaries = new ArrayList<>();
    for (int partition = 0; partition < topology.partitions(); partition++) {
      HeldShard held = find(bucket, partition);
      if (held != null && held.replicas.contains(puller) && held.replicas.isCurrent(source)) {
        summaries.add(held.summary());
      }
    }
    return new SharedSummaries(summaries);
  }

  /** Returns whether the store has room to replace a cell of a shard. */
  boolean fits(HeldShard held, @Nullable Cell stored, Cell next, Watermark watermark) {
    if (lane == Lane.DISK) {
      // An overwritten cell keeps its space until a compaction, so even a smaller one needs room.
      return store.fits(next.length, watermark) || !addsValue(stored, next);
    }
    int growth = next.length - (stored == null ? 0 : stored.length);
    return growth <= 0
        || store.fits(growth, watermark)
        || (next.isTombstone()
            && store.fits(growth, held.isOverBudget() ? Watermark.RECOVERY : Watermark.ADMITTED));
  }

  private static boolean addsValue(@Nullable Cell stored, Cell next) {
    if (next.isTombstone() || !next.hasSiblings()) {
      return !next.isTombstone();
    }
    SiblingSet known = SiblingSet.tryRead(stored);
    SiblingSet set = SiblingSet.tryRead(next);
    return known == null || set == null || set.addsValueUpTo(Long.MAX_VALUE, known);
  }

  /** Returns the rejection of a cell that does not fit. */
  Rejection full() {
    return lane == Lane.DISK ? Rejection.DISK_FULL : Rejection.FULL;
  }

  /**
   * Returns the actor that creates siblings in a shard. An actor must know all its earlier writes,
   * so a shard gets another one after a restart, and when it has moved away and returned.
   */
  long actorOf(Shard shard) {
    return actors.computeIfAbsent(
        shard,
        _ ->
            (long) self << Cell.MEMBER_SHIFT
                | Murmur3.hash64(settings.run() + topology.layout())
                    >>> (Long.SIZE - Cell.MEMBER_SHIFT));
  }

  long nanos() {
    return settings.ticker().getAsLong();
  }

  /** Replicas remove an expired value at slightly different times, which is not a divergence. */
  boolean mayHaveExpired(Cell cell) {
    return cell.expiresAt() != Cell.NEVER && cell.expiresAt() <= settings.latestPlausibleMillis();
  }
}
