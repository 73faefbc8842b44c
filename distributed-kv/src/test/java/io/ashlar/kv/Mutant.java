package io.ashlar.kv;

import io.ashlar.conventions.SourcePatch;
import io.ashlar.kv.SimulatedCluster.Clocks;
import io.ashlar.kv.SimulatedCluster.Setting;
import io.ashlar.testkit.simulation.SimulationCheck;

/**
 * Mistakes that real stores have made, as patches of the production code, and a seed for which the
 * simulation finds each. The order is that of {@code docs/traps.md}.
 */
@SuppressWarnings("ImmutableEnumChecker") // records of immutable values
enum Mutant {
  ACKNOWLEDGES_BEFORE_THE_DISK(
      0,
      Setting.ofDefaults().with(BucketStorage.SYNC).withSlowDisks(),
      "replica/Replica",
      "if (cells.isKept(key)) {\n      out.stored(",
      "if (key != null) {\n      out.stored("),
  CREATES_VERSIONS_ANYWHERE(
      1,
      Setting.ofDefaults(),
      "coordinator/Coordinator",
      "return here",
      "return here || space != null"),
  KEEPS_READ_SIBLINGS(
      0,
      Setting.ofDefaults(),
      "replica/Replica",
      "SiblingSet next =",
      "if (!Arrays.equals(set.context().encode(), context.encode())) context = SiblingSet.EMPTY;\nSiblingSet next ="),
  ACCEPTS_FOREIGN_CONTEXTS(
      0,
      Setting.ofDefaults(),
      "node/KeyContext",
      "Arrays.equals(read.key, written)",
      "written != null"),
  LEAVES_TIES_OPEN(
      2,
      Setting.ofDefaults().with(Clocks.STEADY),
      "version/LastWriteWins",
      "return compare(incoming, stored) > 0 ? incoming : stored;",
      "return timestamp(incoming) - timestamp(stored) > 0 ? incoming : stored;"),
  REUSES_VERSIONS_AFTER_A_CRASH(
      2,
      Setting.ofDefaults().with(BucketStorage.SYNC).withSlowDisks(),
      "replica/NodeRecord",
      "last.closed ? last.actor : newActor",
      "last.actor"),
  REUSES_THE_IDENTITY_OF_A_LOST_DISK(
      0, Setting.ofDefaults(), "node/KvSettings", "| random.nextLong()", "| 0 & random.nextLong()"),
  SERVES_WITH_A_WRONG_CLOCK(
      0,
      Setting.ofDefaults().with(Clocks.WRONG),
      "node/NodeLoop",
      "maxSkew = settings.maxClockSkew();",
      "maxSkew = Duration.ofDays(1);"),
  REPAIRS_WITH_OLD_DATA(
      0,
      Setting.ofDefaults(),
      "version/LastWriteWins",
      "return compare(incoming, stored) > 0 ? incoming : stored;",
      "return Arrays.equals(stored, incoming) ? stored : incoming;"),
  REVIVES_DELETED_KEYS(
      0,
      Setting.ofDefaults(),
      "version/LastWriteWins",
      "return compare(incoming, stored) > 0",
      "return (isTombstone(stored) != isTombstone(incoming) ? isTombstone(stored) : compare(incoming, stored) > 0)"),
  TRUSTS_SLOW_CLOCKS(
      10,
      Setting.ofDefaults(),
      "coordinator/WriteOperation",
      "newest != 0 && !repeated",
      "newest != 0 && repeated"),
  READS_BEFORE_IT_HAS_COPIED(
      7,
      Setting.ofDefaults().with(BucketStorage.MEMORY),
      "replica/CatchUp",
      "hasKept(space) || hasCopied(space)",
      "true"),
  DENIES_LOST_VERSIONS(
      0, LostVersionSchedule.check(), "replica/Replica", "return Messages.UNKNOWN;", "");

  /** Added to the first seed of the simulation. */
  final int killer;

  final SimulationCheck check;
  final SourcePatch patch;

  Mutant(int killer, Setting setting, String file, String original, String replacement) {
    this(killer, setting.check(), file, original, replacement);
  }

  Mutant(int killer, SimulationCheck check, String file, String original, String replacement) {
    this.killer = killer;
    this.check = check;
    this.patch = new SourcePatch("io.ashlar.kv", file, original, replacement);
  }
}
