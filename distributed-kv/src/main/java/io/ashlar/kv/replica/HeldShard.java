package io.ashlar.kv.replica;

import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A shard of this node, and what the node knows about its other replicas.
 *
 * <p>Periodic work visits only the shards that have changed. The shard reports its own changes, and
 * code that changes a {@link Source} must call {@link #markChanged}.
 */
final class HeldShard {
  /** The knowledge about one other current replica. */
  static final class Source {
    final int member;

    /** The source's last report in the current epoch, or null if there is none. */
    @Nullable Report last;

    /** The source's last report if it calls for a pull that has not begun yet, otherwise null. */
    @Nullable Report due;

    /** The source's sealed counter before the last complete pull in the current epoch. */
    long pulledSealed;

    /** Whether a pull from this source has completed during the current catch-up. */
    boolean isCopied;

    /** Whether the source had all of its acknowledged writes during such a pull. */
    boolean wasComplete;

    /** Whether the last pull found a difference that anti-entropy cannot repair. */
    boolean isDiverged;

    /** Whether the last pull has left out cells, because the memory budget or the disk is full. */
    boolean isOverBudget;

    Source(int member) {
      this.member = member;
    }
  }

  /**
   * A summary with the state of its sender.
   *
   * @param incarnation the incarnation of the sender. A later one may have lost the data that this
   *     report describes
   * @param isComplete whether the sender has every write that it has ever acknowledged
   */
  record Report(ShardSummary summary, long incarnation, long epoch, boolean isComplete) {}

  final BucketDefinition bucket;
  final int partition;
  final Shard shard;
  final ReplicaSet replicas;

  /** False while the shard moves to this node. */
  final boolean isCurrent;

  final List<Source> sources = new ArrayList<>();

  /** Whether the shard is being pulled, or waits for that. Pulls of one shard never overlap. */
  boolean isScheduled;

  /** Whether a replica with complete data has reported up to which counter it is sealed. */
  boolean knowsSeal;

  private int lastSource;

  /** The counter to seal next. All replicas had reached it at {@link #sealCandidateNanos}. */
  long sealCandidate;

  long sealCandidateNanos;

  /** Whether the shard is in the queue of those to review. */
  boolean needsReview;

  /** The time for which the shard waits to be swept, by which the purger sorts it. */
  long sweepMillis = Long.MAX_VALUE;

  /** This shard's part of the totals. */
  ShardTotals counted = ShardTotals.ZERO;

  /** The cache that all shards of the bucket share. */
  final Map<SharedSummaries.Direction, SharedSummaries> bucketSummaries;

  private final Queue<HeldShard> toReview;
  private @Nullable ShardSummary summary;

  HeldShard(
      BucketDefinition bucket,
      int partition,
      Shard shard,
      ReplicaSet replicas,
      int self,
      Map<SharedSummaries.Direction, SharedSummaries> bucketSummaries,
      Queue<HeldShard> toReview) {
    this.bucketSummaries = bucketSummaries;
    this.toReview = toReview;
    this.bucket = bucket;
    this.partition = partition;
    this.lastSource = partition;
    this.shard = shard;
    this.replicas = replicas;
    this.isCurrent = replicas.isCurrent(self);
    replicas.current().stream().filter(id -> id != self).forEach(id -> sources.add(new Source(id)));
  }

  /** Discards the summaries that include this shard, and has it reviewed at the next tick. */
  void markChanged() {
    if (summary != null) {
      summary = null;
      bucketSummaries.clear();
    }
    requestReview();
  }

  void requestReview() {
    if (!needsReview) {
      needsReview = true;
      toReview.add(this);
    }
  }

  /**
   * Returns the sources in turn. If one came first every time, a lasting difference with it could
   * starve the others. Partitions start with different sources, which spreads the load of a large
   * transfer.
   */
  Source nextSource() {
    lastSource = (lastSource + 1) % sources.size();
    return sources.get(lastSource);
  }

  @Nullable Source source(int member) {
    for (Source source : sources) {
      if (source.member == member) {
        return source;
      }
    }
    return null;
  }

  /** Returns the counter up to which this shard has the writes of all replicas. */
  long synced() {
    long synced = shard.sealed();
    for (Source source : sources) {
      synced = Math.min(synced, source.pulledSealed);
    }
    return Math.max(synced, shard.purged());
  }

  boolean isDiverged() {
    for (Source source : sources) {
      if (source.isDiverged) {
        return true;
      }
    }
    return false;
  }

  boolean isOverBudget() {
    for (Source source : sources) {
      if (source.isOverBudget) {
        return true;
      }
    }
    return false;
  }

  ShardTotals totals() {
    boolean isDiverged = isDiverged();
    return new ShardTotals(
        shard.bytes(),
        shard.tombstones(),
        isDiverged ? 1 : 0,
        !isDiverged && isOverBudget() ? 1 : 0);
  }

  ShardSummary summary() {
    if (summary == null) {
      summary =
          new ShardSummary(
              partition, shard.tree.root(), shard.high(), shard.sealed(), synced(), shard.purged());
    }
    return summary;
  }
}
