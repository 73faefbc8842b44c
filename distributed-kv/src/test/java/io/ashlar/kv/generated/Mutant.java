package io.ashlar.kv.generated;

import io.ashlar.conventions.SourcePatch;
import io.ashlar.kv.BucketStorage;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Mistakes that replicated stores have made, as patches of the production code, and the check that
 * finds each: an episode or a script.
 */
@SuppressWarnings("ImmutableEnumChecker") // records of immutable values
enum Mutant {
  REPAIR_OVERWRITES_NEWER_DATA(
      episodic(Episode.CONCURRENT_CALLS, "linearizable"),
      "version/Merge",
      "return stored.counter() > incomingFloor ? stored : incoming;",
      "return incoming == null ? stored : incoming;"),
  STAMPS_A_WRITE_TWICE(
      episodic(Episode.CONCURRENT_CALLS, "one tag of its own"),
      "coordinator/WriteOperation",
      "      succeed(null);\n    } else",
      // After its quorum, the write overtakes any newer one.
      "      if (high == -1 || !isLinearizable()) succeed(null); else startQuery(MAJORITY);\n"
          + "    } else if (isStamped) {\n"
          + "      if (high <= cell.counter()) succeed(null);\n"
          + "      else { stamp(coordinator.counters.next(key, high)); high = -1; resume(); }\n"
          + "    } else"),
  REMOVES_A_TOMBSTONE_TOO_EARLY(
      scripted(
          BucketStorage.SYNC,
          Scripts::absentReplicaBlocksThePurgeAndABackupRevivesNothing,
          "while a replica is away"),
      "replica/TombstonePurger",
      "    long synced = held.synced();",
      "    long synced = held.synced();\n    shard.raisePurgeFloor(shard.sealed());\n    shard.sealUpTo(high);"),
  IGNORES_THE_PURGE_FLOOR_OF_A_SOURCE(
      scripted(
          BucketStorage.SYNC,
          Scripts::absentReplicaBlocksThePurgeAndABackupRevivesNothing,
          "all agree"),
      "replica/ShardPull",
      "return floor > shard.purged() ? floor : NO_FLOOR;",
      "return 0;"),
  ACCEPTS_A_WRITE_BELOW_THE_SEAL(
      episodic(Episode.DELAYED_WRITE, "lacks"),
      "replica/CallServer",
      "if (isDelayed(shard, stored, cell)) {",
      "if (false) {"),
  EQUAL_CHANGES_CANCEL_OUT_IN_THE_TREE(
      new Check(seed -> Scripts.oppositeChangesOfTwoKeysChangeTheTree(), 1, "the root"),
      "storage/MerkleTree",
      "Murmur3.hash64(keyHash + cell.digest())",
      "keyHash + cell.digest()"),
  MISSES_A_WRITE_BETWEEN_COPY_AND_SWITCH(
      episodic(Episode.WRITES_DURING_A_MOVE, "the future replicas"),
      "topology/ReplicaSet",
      "Integer.bitCount(replicas & targetMask) >= requiredTargets",
      "true"),
  OLD_REPLICAS_FORM_A_QUORUM_AFTER_THE_SWITCH(
      scripted(
          BucketStorage.MEMORY, Scripts::oldReplicasFormNoQuorumAfterTheSwitch, "outdated epoch"),
      "replica/CallServer",
      "epoch == local.topology.epoch()",
      "true"),
  READS_WITHOUT_THE_TARGETS_OF_A_MOVE(
      episodic(Episode.MISSED_SWITCH, "a read through"),
      "coordinator/QuorumRound",
      "return replicas.isQuorum(",
      "return this instanceof Query ? Integer.bitCount(positions & replicas.currentMask()) >= replicas.required(quorum) : replicas.isQuorum("),
  NEW_REPLICA_ANSWERS_TOO_EARLY(
      scripted(BucketStorage.MEMORY, Scripts::newReplicaServesOnlyAfterItsCopy, "at the switch"),
      "replica/CatchUp",
      "toCopy.add(held);",
      ""),
  CLEAN_UP_DELETES_WHAT_THE_NODE_OWNS_AGAIN(
      scripted(BucketStorage.OS_BUFFERED, Scripts::cancelledMoveDeletesNothing, "n2"),
      "replica/LocalShards",
      "all.stream().map(",
      "all.stream().filter(held -> held.replicas.target().contains(self)).map("),
  READS_WITHOUT_A_WRITE_BACK(
      episodic(Episode.PARTIAL_WRITE, "replicas lacks"),
      "coordinator/ReadOperation",
      "!replicas.isQuorum(holders, MAJORITY)",
      "false"),
  SKIPS_THE_WRITE_BACK_TO_FUTURE_REPLICAS(
      episodic(Episode.PARTIAL_WRITE, "after the move"),
      "coordinator/ReadOperation",
      "!replicas.isQuorum(holders, MAJORITY)",
      "Integer.bitCount(holders) < replicas.required(0)"),
  COUNTS_ITSELF_AS_COMPLETE_AFTER_A_LOSS(
      episodic(Episode.LOSS_BESIDE_A_LAGGING_REPLICA, "after its catch-up"),
      "replica/CatchUp",
      "held.isCurrent && local.isComplete(held.bucket)",
      "held.isCurrent"),
  COUNTS_A_LOST_INCARNATION(
      episodic(Episode.LOST_ACKNOWLEDGEMENT, "replicas lacks"),
      "topology/TopologyBuilder",
      "hasNewEpoch || hasNewLayout ? 1 : 0",
      "hasNewLayout ? 1 : 0"),
  TRUSTS_A_NODE_WITHOUT_ITS_DATA(
      episodic(Episode.LOSS_BESIDE_A_LAGGING_REPLICA, "after its catch-up"),
      "replica/LocalShards",
      "store.lastCompleteIncarnation(bucket.storage()) >= registered.served()",
      "true"),
  ACKNOWLEDGES_BEFORE_THE_SYNC(
      episodic(Episode.CRASH_OF_ALL_NODES, "after a power loss"),
      "storage/DiskStore",
      "needsSync |= isSynced;",
      ""),
  ANSWERS_EVERY_READ_AT_ONCE(
      new Check(
          seed -> run(Episode.check(DurabilityEpisodes::powerLossDuringAForce), seed),
          KvSimulationTest.FORCE_SEEDS,
          "after a power loss"),
      "replica/CallServer",
      "shard.isCommitted(request.key)",
      "true"),
  KEEPS_THE_SIBLINGS_THAT_WERE_READ(
      episodic(Episode.CONCURRENT_CALLS, "was replaced"),
      "replica/CallServer",
      "known.merge(NO_FLOOR, context, NO_FLOOR)",
      "known"),
  CHECKS_THE_EPOCH_ONLY_WHEN_A_PULL_STARTS(
      new Check(
          variant ->
              Scripts.run(
                  BucketStorage.OS_BUFFERED,
                  scripts -> scripts.lostDiskDuringAJoinLosesNoKey(variant)),
          Scripts.DISK_LOSS_VARIANTS,
          "values of the new replica"),
      "replica/AntiEntropy",
      "return response.incarnation() == pull.report.incarnation();\n  }\n\n"
          + "  private void start(HeldShard held, HeldShard.Source source) {",
      "return true; }\n"
          + "private void start(HeldShard held, HeldShard.Source source) {\n"
          + "if (source.due != null && source.due.epoch() != local.topology.epoch()) source.due = null;"),
  ACCEPTS_BELOW_A_PROMISE(
      episodic(Episode.RIVAL_PROPOSERS, "linearizable"),
      "replica/CallServer",
      "isPreempted(shard, stored, cell)",
      "false"),
  APPLIES_A_PREEMPTED_WRITE_AGAIN(
      episodic(Episode.SEED_OF_A_PREEMPTED_WRITE, "linearizable"),
      "coordinator/Proposal",
      "newest.compareTags(first) > 0 ||",
      ""),
  READS_A_VALUE_BELOW_A_PROMISE(
      episodic(Episode.UNDECIDED_WRITES, "lacks"),
      "coordinator/ReadOperation",
      "cell != null && cell.hasPromise()",
      "false"),
  SCANS_AN_UNDECIDED_VALUE(
      episodic(Episode.UNDECIDED_WRITES, "lacks"),
      "bucket/Scanner",
      "page.undecided()",
      "java.util.List.<byte[]>of()"),
  SCANS_A_VALUE_THAT_AN_OMITTED_TOMBSTONE_HIDES(
      scripted(
          BucketStorage.MEMORY,
          Scripts::scanHidesAValueWhoseDeletionOneReplicaHasMissed,
          "after the deletion"),
      "coordinator/ScanOperation",
      "lacksTombstones && parts.size() > 1",
      "false"),
  STARTS_A_RIVAL_WHILE_CONNECTING(
      episodic(Episode.CONTENTION, "only the first replica"),
      "coordinator/SingleReplicaRound",
      "union(health.serving(), expected)",
      "health.serving()"),
  RESENDS_A_WRITE_AFTER_A_LOST_CONNECTION(
      episodic(Episode.RIVAL_PROPOSERS, "linearizable"),
      "coordinator/QuorumOperation",
      "!round.isPinned() || !hasEffect()",
      "true"),
  APPLIES_A_WRITE_AFTER_ITS_DEADLINE(
      episodic(Episode.ABANDONED_WRITES, "still paid"),
      "coordinator/Proposal",
      "call.swap().isOverdue(nanos)",
      "false"),
  GIVES_UP_A_WRITE_BEFORE_ITS_DEADLINE(
      episodic(Episode.ABANDONED_WRITES, "still paid"),
      "coordinator/QuorumOperation",
      "!isForwarding()",
      "true"),
  LETS_HURRIED_UPDATES_SPOIL_A_WRITE(
      streaming("the successes of"), "coordinator/UpdateQueue", "    dropHurried();", ""),
  LETS_A_SLOW_WRITE_STARVE(
      streaming(UpdateStreams.Rarity.SLOW_WRITE, "with enough time"),
      "coordinator/Proposer",
      "reservations.onLost(call, coordinator.now);",
      ""),
  LETS_A_STREAM_LOSE_TWICE_FOR_EACH_WRITE(
      streaming(UpdateStreams.Rarity.REPEATED_LOSSES, "with enough time"),
      "coordinator/Reservations",
      "return retries >= 2 ? 1 : 0;",
      "return 0;"),
  LETS_A_TIMEOUT_SPOIL_AN_EVALUATION(
      streaming(UpdateStreams.Rarity.PASSING_TIMEOUTS, "with enough time"),
      "coordinator/UpdateQueue",
      "update.deadlineNanos - coordinator.now < requiredNanos",
      "update.callerDeadlineNanos - coordinator.now < requiredNanos"),
  LETS_A_DEADLINE_WASTE_A_TURN(
      streaming(UpdateStreams.Rarity.WASTED_TURNS, "with enough time"),
      "coordinator/UpdateQueue",
      "losses > 0 || update.wasPostponed",
      "update.wasPostponed"),
  KEEPS_THE_BATCHES_OF_A_BACKLOG_SMALL(
      streaming(UpdateStreams.Rarity.SMALL_BATCHES, "with enough time"),
      "coordinator/UpdateQueue",
      "losses > 0 || update.wasPostponed",
      "losses > 0"),
  COMPARES_WITH_AN_EXPIRED_VALUE(
      episodic(Episode.WRONG_CLOCK, "an expired value"),
      "coordinator/Proposal",
      "coordinator.isLive(newest)",
      "true"),
  EXPIRES_BY_ITS_OWN_CLOCK(
      episodic(Episode.WRONG_CLOCK, "lacks"),
      "replica/TombstonePurger",
      "time().get().confirmedMillis()",
      "clock().millis()");

  /**
   * A way to find a mistake.
   *
   * @param attempt throws for some number below {@code attempts}
   * @param symptom a part of its message
   */
  record Check(IntConsumer attempt, int attempts, String symptom) {}

  final Check check;
  final SourcePatch patch;

  Mutant(Check check, String file, String original, String replacement) {
    this.check = check;
    this.patch = new SourcePatch("io.ashlar.kv", file, original, replacement);
  }

  private static Check scripted(BucketStorage storage, Consumer<Scripts> script, String symptom) {
    return new Check(attempt -> Scripts.run(storage, script), 1, symptom);
  }

  /** Returns the very seeds of an episode that {@link KvSimulationTest} runs in the long tier. */
  private static Check episodic(Episode episode, String symptom) {
    IntConsumer attempt = round -> run(Episode.check(), episode.seedIn(round));
    return new Check(attempt, KvSimulationTest.CI_ROUNDS, symptom);
  }

  private static Check episodic(long seed, String symptom) {
    return new Check(_ -> run(Episode.check(), seed), 1, symptom);
  }

  /** Returns the seeds of {@link UpdateStreams} that run in the long tier. */
  private static Check streaming(String symptom) {
    return new Check(seed -> run(UpdateStreams.check(), seed), UpdateStreams.CI_SEEDS, symptom);
  }

  private static Check streaming(UpdateStreams.Rarity rarity, String symptom) {
    return new Check(_ -> run(rarity.check(), rarity.seed), 1, symptom);
  }

  private static void run(SimulationCheck check, long seed) {
    Throwable failure = check.run(seed).failure();
    if (failure != null) {
      throw new AssertionError("seed " + seed + ": " + failure, failure);
    }
  }
}
