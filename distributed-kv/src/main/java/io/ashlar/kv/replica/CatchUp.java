package io.ashlar.kv.replica;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.storage.ShardStore;
import io.ashlar.kv.topology.Member;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a shard has everything that a majority has acknowledged: after a start, and when the
 * shard moves to this node.
 *
 * <p>Each acknowledged write is on a majority of the current replicas. So it suffices to pull from
 * enough <i>complete</i> replicas to intersect every majority. This node counts as one only if its
 * data is from the last incarnation that has served. The pulls begin in a new epoch, which their
 * sources then have too. A write that was in progress must therefore collect its quorum again, and
 * the acknowledgement of a lost incarnation stops counting (E. Michael, D. Ports, N. Sharma and A.
 * Szekeres, <i>Recovering Shared Objects Without Stable Storage</i>, DISC 2017).
 *
 * <p>The node also pulls from every other replica that responds. That repairs a rollback within one
 * incarnation, such as a volume snapshot of a running node, which its directory does not show.
 */
final class CatchUp {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /**
   * Catch-up stops waiting for a replica after this much silence, if the other replicas suffice.
   */
  private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final LocalShards local;

  /** The shards that this node already holds, and must bring up to date before it serves. */
  private final Set<HeldShard> toCatchUp = new LinkedHashSet<>();

  /** The shards that are moving to this node, and have not been copied completely yet. */
  private final Set<HeldShard> toCopy = new LinkedHashSet<>();

  /** When each member last responded to anti-entropy, by member id. */
  private final Map<Integer, Long> heardNanos = new HashMap<>();

  private long beginNanos;
  private boolean hasWarned;

  CatchUp(LocalShards local) {
    this.local = local;
  }

  /**
   * Starts again for a new layout or incarnation. Buckets that are created later start empty, and
   * need no catch-up.
   */
  void begin() {
    toCatchUp.clear();
    toCopy.clear();
    heardNanos.clear();
    beginNanos = local.nanos();
    Member self = local.registered;
    if (self == null) {
      return;
    }
    for (HeldShard held : local.all) {
      if (!held.isCurrent) {
        toCopy.add(held);
      } else if (!self.isServing()) {
        toCatchUp.add(held);
      }
    }
    long storedIncarnation = local.store.lastCompleteIncarnation(BucketStorage.SYNC);
    if (local.lane == Lane.DISK && storedIncarnation < self.served()) {
      LOG.warn(
          "{} has {}, and serves after it has copied from the other replicas",
          self.name(),
          storedIncarnation == ShardStore.NO_INCARNATION
              ? "an empty directory"
              : "an older copy of its directory");
    }
    if (toCatchUp.isEmpty() && !self.isServing()) {
      local.store.markComplete(self.incarnation());
    }
    review();
  }

  boolean isBehind() {
    return !toCatchUp.isEmpty() || !toCopy.isEmpty();
  }

  void heardFrom(int member) {
    heardNanos.put(member, local.nanos());
  }

  /** Checks the shards that are behind, because time has passed. */
  void review() {
    List.copyOf(toCatchUp).forEach(this::review);
    List.copyOf(toCopy).forEach(this::review);
  }

  void review(HeldShard held) {
    Set<HeldShard> open = held.isCurrent ? toCatchUp : toCopy;
    if (open.contains(held) && (!local.holds(held) || checkCaughtUp(held))) {
      open.remove(held);
      if (open.isEmpty() && toCatchUp.isEmpty()) {
        local.store.markComplete(local.incarnation());
      }
    }
  }

  /** Returns whether a shard has copied enough sources, and warns once if data may be lost. */
  private boolean checkCaughtUp(HeldShard held) {
    int complete = held.isCurrent && local.isComplete(held.bucket) ? 1 : 0;
    boolean hasCopiedAll = true;
    for (HeldShard.Source source : held.sources) {
      complete += source.wasComplete ? 1 : 0;
      hasCopiedAll &= source.isCopied;
      long silentNanos = local.nanos() - heardNanos.getOrDefault(source.member, beginNanos);
      if (!source.isCopied && silentNanos < MAX_SILENCE_NANOS) {
        return false;
      }
    }
    int replicas = held.replicas.current().size();
    boolean intersectsEveryMajority = complete >= replicas - replicas / 2;
    if (!intersectsEveryMajority && hasCopiedAll && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "{}: {} of the {} replicas of the bucket {} may have lost data at the same time. The bucket continues with the remaining data",
          local.settings.name(),
          replicas - complete,
          replicas,
          held.bucket.name());
    }
    return intersectsEveryMajority || hasCopiedAll;
  }

  Progress progress() {
    return new Progress(
        local.incarnation(),
        local.topology.layout(),
        toCatchUp.size(),
        toCopy.size(),
        local.totals.diverged(),
        local.totals.overBudget(),
        local.totals.bytes());
  }
}
