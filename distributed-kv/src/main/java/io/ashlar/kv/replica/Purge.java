package io.ashlar.kv.replica;

import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.version.Merge;
import java.util.HashSet;
import java.util.Set;

/**
 * Frees the space of tombstones and expired values, without a risk that a value returns.
 *
 * <p>A tombstone is needed while any replica or any delayed message has an older value. Each shard
 * rules out both in three steps, which the replicas learn from each other's summaries:
 *
 * <ol>
 *   <li><b>Seal.</b> A replica rejects writes up to a counter. All replicas have been beyond it for
 *       a timeout, so no punctual write is hit. Time affects only that courtesy.
 *   <li><b>Sync.</b> A replica has pulled from all others after they were sealed. It now has every
 *       write up to that counter that will ever exist.
 *   <li><b>Purge.</b> All replicas have synced, in one epoch. The counter becomes the purge floor,
 *       and the tombstones up to it go. {@link Merge} uses the floor in their place.
 * </ol>
 *
 * <p>An absent replica blocks these steps until it returns or is removed.
 */
final class Purge {
  /** Bounds the entries that one tick reads without freeing them. */
  private static final int MAX_KEPT_PER_TICK = 50_000;

  private static final int LEAVES_PER_SLICE = 64;

  private final Holdings holdings;

  /** Whether all members serve and no partition moves. */
  private boolean isSettled;

  private final Set<Integer> serving = new HashSet<>();

  /** The position of the sweep, and how many shards it has yet to visit in this tick. */
  private int position;

  private int leaf;
  private int shardsLeft;
  private int allowance;

  Purge(Holdings holdings) {
    this.holdings = holdings;
  }

  void adopt(boolean hasNewEpoch) {
    isSettled = holdings.isServing() && !holdings.topology.isMoving();
    serving.clear();
    holdings.topology.members().stream()
        .filter(Member::isServing)
        .forEach(member -> serving.add(member.id()));
    shardsLeft = 0;
    if (hasNewEpoch) {
      for (HeldShard held : holdings.all) {
        for (HeldShard.Source source : held.sources) {
          source.last = null;
          source.pulledSealed = 0;
        }
      }
    }
  }

  void tick() {
    if (isSettled) {
      long now = holdings.nanos();
      holdings.all.forEach(held -> advance(held, now));
    }
    shardsLeft = holdings.all.size();
    allowance = MAX_KEPT_PER_TICK;
  }

  private void advance(HeldShard held, long now) {
    Shard shard = held.shard;
    long high = shard.high();
    long synced = held.synced();
    for (HeldShard.Source source : held.sources) {
      if (source.last == null || !serving.contains(source.member)) {
        return;
      }
      high = Math.min(high, source.last.summary().high());
      synced = Math.min(synced, source.last.summary().synced());
    }
    shard.raise(0, 0, synced);
    if (held.sealCandidate > shard.sealed() && now - held.sealCandidateNanos >= graceNanos(held)) {
      shard.raise(0, held.sealCandidate, 0);
    }
    if (held.sealCandidate <= shard.sealed() && shard.tombstones() > 0) {
      held.sealCandidate = high;
      held.sealCandidateNanos = now;
    }
  }

  private long graceNanos(HeldShard held) {
    ReplicaSettings settings = holdings.settings;
    boolean usesClocks = held.bucket.model() == Model.LAST_WRITE_WINS;
    return settings.timeout().toNanos() + (usesClocks ? settings.maxClockSkew().toNanos() : 0);
  }

  boolean isSweeping() {
    return shardsLeft > 0 && allowance > 0;
  }

  /** Sweeps a few leaves. A wrong clock must not expire values, which would spread. */
  void sweep() {
    ReplicaSettings settings = holdings.settings;
    long now = settings.hasWrongClock().getAsBoolean() ? Long.MIN_VALUE : settings.clock().millis();
    for (int swept = 0; swept < LEAVES_PER_SLICE && isSweeping(); ) {
      position %= holdings.all.size();
      Shard shard = holdings.all.get(position).shard;
      int next = shard.nextToSweep(leaf, now);
      leaf = next + 1;
      if (next < 0) {
        position++;
        shardsLeft--;
      } else {
        allowance -= shard.sweep(next, now);
        swept++;
      }
    }
  }
}
