package io.ashlar.kv.replica;

import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.version.Merge;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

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
 */
final class TombstonePurger {
  /** Bounds the entries that one tick reads without freeing them. */
  private static final int MAX_KEPT_PER_TICK = 50_000;

  private final LocalShards local;

  /** Whether this node is serving and no partition is moving. */
  private boolean isSettled;

  private final Set<Integer> serving = new HashSet<>();

  /** The index of the shard that is being swept. */
  private int shardIndex;

  /** The leaf of that shard's Merkle tree at which the sweep continues. */
  private int nextLeaf;

  /** How many shards the sweep has yet to visit in this tick. */
  private int shardsLeft;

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
    shardsLeft = 0;
    if (hasNewEpoch) {
      for (HeldShard held : local.all) {
        for (HeldShard.Source source : held.sources) {
          source.last = null;
          source.pulledSealed = 0;
        }
      }
    }
  }

  void tick() {
    if (isSettled) {
      long now = local.nanos();
      local.all.forEach(held -> advance(held, now));
    }
    shardsLeft = local.all.size();
    allowance = MAX_KEPT_PER_TICK;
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
  }

  private long graceNanos(HeldShard held) {
    ReplicaSettings settings = local.settings;
    boolean usesClocks = held.bucket.model() == Model.LAST_WRITE_WINS;
    return settings.timeout().toNanos() + (usesClocks ? settings.maxClockSkew().toNanos() : 0);
  }

  boolean isSweeping() {
    return shardsLeft > 0 && allowance > 0;
  }

  /**
   * Sweeps a few leaves. Expiry spreads to all replicas, so it uses only a time that a majority has
   * confirmed.
   */
  void sweep(int maxLeaves) {
    long now = local.settings.time().get().confirmedMillis();
    for (int swept = 0; swept < maxLeaves && isSweeping(); ) {
      shardIndex %= local.all.size();
      Shard shard = local.all.get(shardIndex).shard;
      BitSet next = shard.nextToSweep(nextLeaf, now);
      nextLeaf = next.length();
      if (next.isEmpty()) {
        shardIndex++;
        shardsLeft--;
      } else {
        allowance -= shard.sweep(next, now);
        swept += next.cardinality();
      }
    }
  }
}
