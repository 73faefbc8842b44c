package io.ashlar.testkit.files;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A random selection of the unsynced changes that survive a power loss.
 *
 * <p>The same policy, changes and random numbers give the same selection on every JVM: changes are
 * visited in the order they were made, and the sets here are only ever queried for membership.
 */
final class Survivors {
  private final CrashPolicy policy;
  private final RandomChoices choices;

  /** Sequence numbers of the changes that are lost whole. */
  private final Set<Long> lost = new HashSet<>();

  // For PREFIX: the write that is torn, and its first lost sector.
  private long cutSequence;
  private long cutSector;

  private Survivors(CrashPolicy policy, RandomChoices choices) {
    this.policy = policy;
    this.choices = choices;
  }

  /** Samples the survivors among {@code changes}, which must be in the order they were made. */
  static Survivors draw(CrashPolicy policy, List<Change> changes, RandomChoices choices) {
    Survivors survivors = new Survivors(policy, choices);
    switch (policy) {
      case LOSE_UNSYNCED -> survivors.lose(changes);
      case RANDOM_SUBSET, TORN_SECTORS -> survivors.tossCoins(changes);
      case PREFIX -> survivors.keepPrefix(changes);
      case REORDERED -> survivors.loseConsecutiveRun(changes);
      case GROWTH_LOST, PROCESS_KILL -> {}
      case ENTRIES_LOST ->
          survivors.lose(changes.stream().filter(Change.Entry.class::isInstance).toList());
    }
    survivors.loseDependents(changes);
    return survivors;
  }

  private void lose(List<? extends Change> changes) {
    changes.forEach(change -> lost.add(change.sequence()));
  }

  private void tossCoins(List<Change> changes) {
    for (Change change : changes) {
      boolean tornLater = policy == CrashPolicy.TORN_SECTORS && change instanceof Change.Write;
      if (!tornLater && choices.coin()) {
        lost.add(change.sequence());
      }
    }
  }

  private void keepPrefix(List<Change> changes) {
    int kept = choices.below(changes.size() + 1);
    if (kept < changes.size() && changes.get(kept) instanceof Change.Write write) {
      cutSequence = write.sequence();
      cutSector =
          write.firstSector() + choices.below((int) (write.lastSector() - write.firstSector() + 1));
      kept++;
    }
    lose(changes.subList(kept, changes.size()));
  }

  private void loseConsecutiveRun(List<Change> changes) {
    if (changes.size() > 1) {
      int from = choices.below(changes.size() - 1);
      int to = choices.between(from + 1, changes.size());
      lose(changes.subList(from, to));
    } else if (choices.coin()) {
      lose(changes);
    }
  }

  private void loseDependents(List<Change> changes) {
    LostNames lostNames = new LostNames();
    for (Change change : changes) {
      if (change instanceof Change.Entry entry
          && (lost.contains(entry.sequence()) || lostNames.isNeededBy(entry))) {
        lost.add(entry.sequence());
        lostNames.add(entry);
      }
    }
  }

  boolean contains(Change change) {
    return !lost.contains(change.sequence());
  }

  /**
   * Returns whether the part of a write in {@code sector} survives. The result may be random, so
   * call this only once for each write and sector.
   */
  boolean contains(Change.Write write, long sector) {
    if (policy == CrashPolicy.TORN_SECTORS) {
      return choices.coin();
    }
    return contains(write) && (write.sequence() != cutSequence || sector < cutSector);
  }

  /**
   * Returns the index of the change that determines the file's size after the crash, or -1 for the
   * stored size. The result is at least {@code newest}, the newest change that survives at least in
   * part. If the policy loses writes at random, it may be greater, because the inode can reach the
   * disk without the data.
   */
  int sizeVersion(int newest, int changes) {
    boolean inodeMayRunAhead =
        policy == CrashPolicy.RANDOM_SUBSET || policy == CrashPolicy.TORN_SECTORS;
    return inodeMayRunAhead && newest < changes - 1 && choices.coin()
        ? choices.between(newest, changes)
        : newest;
  }
}
