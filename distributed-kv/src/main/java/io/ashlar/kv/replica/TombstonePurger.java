package io.ashlar.kv.replica;

import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.version.Merge;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Frees the space of tombstones and expired values, without resurrecting deleted values.
 *
 * <p>A tombstone is needed while any replica or any delayed message has an older value. Each shard
 * rules out both in three steps, which the replicas learn from each other's summaries:
 *
 * <ol>
 *   <li><b>Seal.</b> A replica rejects writes up to a counter. We seal a counter one timeout after
 *       every replica has passed it, so that in-flight writes are not rejected. Safety does not
 *       depend on this delay.
 *   <li><b>Sync.</b> A replica has pulled from all others after they were sealed. It now has every
 *       write up to that counter that will ever exist.
 *   <li><b>Purge.</b> All replicas have synced, in one epoch. The counter becomes the purge floor,
 *       and the tombstones up to it are deleted. {@link Merge} uses the floor in their place.
 * </ol>
 *
 * <p>An absent replica blocks these steps until it returns or is removed.
 *
 * <p>A shard is reviewed only if it has changed, a replica has reported something new about it, it
 * waits to seal a counter, or its first value has expired. All other shards cost nothing.
 */
final class TombstonePurger {
  /** Bounds the entries that one tick reads without freeing them. */
  private static final int MAX_KEPT_PER_TICK = 50_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final LocalShards local;

  /** Whether this node is serving and no partition is moving. */
  private boolean isSettled;

  private final Set<Integer> serving = new HashSet<>();

  /** The shards whose first value has yet to expire, by that time. */
  private final NavigableSet<HeldShard> waiting =
      new TreeSet<>(
          Comparator.<HeldShard>comparingLong(held -> held.sweepMillis)
              .thenComparingInt(held -> held.bucket.id())
              .thenComparingInt(held -> held.partition));

  /** The shards that have something to free. The first one is being swept. */
  private final SequencedSet<HeldShard> toSweep = new LinkedHashSet<>();

  /** The leaf of that shard's Merkle tree at which the sweep continues. */
  private int nextLeaf;

  /** How many more entries the sweep may read in this tick without freeing them. */
  private int allowance;

  TombstonePurger(LocalShards local) {
    this.local = local;
  }

  void adopt(boolean hasNewEpoch) {
    isSettled = local.isServing() && !local.topology.isMoving();
    serving.clear();
    local.topology.members().stream()
        .filter(Member::isServing)
        .forEach(member -> serving.add(member.id()));
    // All shards are about to be reviewed, which schedules them again.
    waiting.forEach(held -> held.sweepMillis = NEVER);
    waiting.clear();
    toSweep.clear();
    nextLeaf = 0;
    if (hasNewEpoch) {
      for (HeldShard held : local.all) {
        for (HeldShard.Source source : held.sources) {
          source.last = null;
          source.pulledSealed = 0;
        }
      }
    }
  }

  /** Requests a review of the shards in which a value has expired. */
  void tick() {
    long now = expiryMillis();
    while (!waiting.isEmpty() && waiting.getFirst().sweepMillis <= now) {
      HeldShard held = waiting.removeFirst();
      held.sweepMillis = NEVER;
      held.requestReview();
    }
    allowance = MAX_KEPT_PER_TICK;
  }

  /** Expiry spreads to all replicas, so it uses only a time that a majority has confirmed. */
  private long expiryMillis() {
    return local.settings.time().get().confirmedMillis();
  }

  /** Advances a shard's purge by one step, and schedules its sweep. */
  void review(HeldShard held, long nowNanos) {
    if (isSettled) {
      advance(held, nowNanos);
    }
    held.shard.dropUnusedBounds();
    long due = held.shard.nextSweepMillis();
    if (due <= expiryMillis()) {
      toSweep.add(held);
    } else if (due != held.sweepMillis) {
      waiting.remove(held);
      held.sweepMillis = due;
      if (due != NEVER) {
        waiting.add(held);
      }
    }
  }

  private void advance(HeldShard held, long now) {
    Shard shard = held.shard;
    long high = shard.high();
    long synced = held.synced();
    for (HeldShard.Source source : held.sources) {
      if (source.last == null || source.isDiverged || !serving.contains(source.member)) {
        return;
      }
      high = Math.min(high, source.last.summary().high());
      synced = Math.min(synced, source.last.summary().synced());
    }
    shard.raisePurgeFloor(synced);
    if (held.sealCandidate > shard.sealed() && now - held.sealCandidateNanos >= graceNanos(held)) {
      shard.sealUpTo(held.sealCandidate);
    }
    if (held.sealCandidate <= shard.sealed() && shard.tombstones() > 0) {
      held.sealCandidate = high;
      held.sealCandidateNanos = now;
    }
    if (held.sealCandidate > shard.sealed()) {
      held.requestReview(); // Only time has to pass.
    }
  }

  private long graceNanos(HeldShard held) {
    ReplicaSettings settings = local.settings;
    boolean usesClocks = held.bucket.model() == Model.LAST_WRITE_WINS;
    return settings.timeout().toNanos() + (usesClocks ? settings.maxClockSkew().toNanos() : 0);
  }

  boolean isSweeping() {
    return !toSweep.isEmpty() && allowance > 0;
  }

  /** Sweeps a few leaves. */
  void sweep(int maxLeaves) {
    long now = expiryMillis();
    for (int swept = 0; swept < maxLeaves && isSweeping(); ) {
      Shard shard = toSweep.getFirst().shard;
      BitSet next = shard.nextToSweep(nextLeaf, now);
      nextLeaf = next.length();
      if (next.isEmpty()) {
        toSweep.removeFirst().requestReview(); // Its next sweep is due at another time now.
      } else {
        allowance -= shard.sweep(next, now);
        swept += next.cardinality();
      }
    }
  }
}
