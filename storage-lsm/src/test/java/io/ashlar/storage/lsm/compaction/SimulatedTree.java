package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A tree of which only the metadata exist, and the sets of keys that decide how much a merge saves.
 * An entry takes 100 bytes. Compactions are done immediately, one at a time, unless a test begins
 * and ends them.
 */
final class SimulatedTree {
  static final int ENTRY_BYTES = 100;

  private final CompactionStrategy strategy;
  private final Map<Long, int[]> keys = new HashMap<>();
  private Version version = Version.empty(7, Entry.ORDER);
  private final List<CompactionPlan> running = new ArrayList<>();
  private long lastNumber;
  private long lastSequence;
  private long entriesPut;
  private long bytesWritten;
  private long largestDebt;
  private long flushes;
  private long runs;

  SimulatedTree(CompactionStrategy strategy) {
    this.strategy = strategy;
  }

  Version version() {
    return version;
  }

  /**
   * Writes a memtable of keys, some of them equal, and compacts as long as the strategy wants to.
   */
  void flush(int... memtable) {
    flush(Integer.MAX_VALUE, memtable);
  }

  /** Writes a memtable and does at most some compactions. */
  void flush(int mostCompactions, int... memtable) {
    entriesPut += memtable.length;
    int[] sorted = Arrays.stream(memtable).sorted().distinct().toArray();
    long debt = strategy.debtBytes(version);
    long sequence = ++lastSequence;
    apply(VersionEdit.builder().added(0, write(sorted, sequence, sequence)));
    largestDebt = Math.max(largestDebt, strategy.debtBytes(version) - debt);
    for (int i = 0; i < mostCompactions; i++) {
      CompactionPlan plan = strategy.pick(version, file -> false);
      if (plan == null) {
        break;
      }
      compact(plan);
    }
    flushes++;
    runs += version.runs().size();
  }

  /** Begins a compaction alongside those that have not ended, or returns null if there is none. */
  @Nullable CompactionPlan begin() {
    Set<FileMetadata> busy = new HashSet<>();
    running.forEach(plan -> busy.addAll(plan.files()));
    CompactionPlan plan = strategy.pick(version, busy::contains);
    if (plan != null) {
      running.add(plan);
    }
    return plan;
  }

  /** Ends a compaction: only now does the tree change. */
  void end(CompactionPlan plan) {
    running.remove(plan);
    compact(plan);
  }

  /** Compacts as long as the strategy finds anything worth doing. */
  void idle() {
    idle(file -> false);
  }

  /** The same around files that are never free. */
  void idle(Predicate<FileMetadata> corrupted) {
    CompactionPlan plan = pickIdle(corrupted);
    for (int i = 0; plan != null; i++) {
      if (i == 10_000) {
        throw new IllegalStateException("no end of " + plan);
      }
      compact(plan);
      plan = pickIdle(corrupted);
    }
  }

  private @Nullable CompactionPlan pickIdle(Predicate<FileMetadata> corrupted) {
    CompactionPlan needed = strategy.pick(version, corrupted);
    return needed == null ? strategy.pickIdle(version, corrupted) : needed;
  }

  private void compact(CompactionPlan plan) {
    VersionEdit.Builder edit = plan.edit();
    if (plan.action() == CompactionPlan.Action.MERGE) {
      int[] merged =
          plan.files().stream()
              .flatMapToInt(file -> Arrays.stream(keys.get(file.number())))
              .sorted()
              .distinct()
              .toArray();
      long oldest = plan.files().stream().mapToLong(FileMetadata::smallestSequence).min().orElse(0);
      long newest = plan.files().stream().mapToLong(FileMetadata::largestSequence).max().orElse(0);
      int fileEntries = (int) Math.min(merged.length, plan.targetFileBytes() / ENTRY_BYTES);
      for (int from = 0; from < merged.length; from += fileEntries) {
        int to = Math.min(merged.length, from + fileEntries);
        int[] part = Arrays.copyOfRange(merged, from, to);
        edit.added(plan.outputLevel(), write(part, oldest, newest));
      }
    }
    apply(edit);
    if (plan.action() != CompactionPlan.Action.TRIVIAL_MOVE) {
      plan.files().forEach(file -> keys.remove(file.number()));
    }
  }

  private void apply(VersionEdit.Builder edit) {
    version = version.apply(edit.build());
    version.check();
  }

  private FileMetadata write(int[] sorted, long oldest, long newest) {
    long number = ++lastNumber;
    long bytes = (long) sorted.length * ENTRY_BYTES;
    keys.put(number, sorted);
    bytesWritten += bytes;
    return new FileMetadata(
        number,
        bytes,
        KeyRange.closed(key(sorted[0]), key(sorted[sorted.length - 1])),
        oldest,
        newest,
        sorted.length,
        0,
        0,
        0,
        0);
  }

  private static byte[] key(int key) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
  }

  /** Bytes written by flushes and compactions for each byte put. */
  double writeAmplification() {
    return (double) bytesWritten / (entriesPut * ENTRY_BYTES);
  }

  /** Bytes stored for each byte of the newest versions. */
  double spaceAmplification() {
    long live =
        keys.values().stream().flatMapToInt(Arrays::stream).distinct().count() * ENTRY_BYTES;
    return (double) version.bytes() / live;
  }

  /** How many sorted runs there were after a flush, on average. */
  double readAmplification() {
    return (double) runs / flushes;
  }

  /** The most that one flush has added to the debt. */
  long largestDebtStep() {
    return largestDebt;
  }
}
