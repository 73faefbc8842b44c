package io.ashlar.storage.lsm.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.entry.ListCursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * A store in small: random writes, flushes, snapshots and compactions by every strategy, compared
 * after each compaction with the history of all writes, which forgets nothing. Values are unique,
 * so that an older one never passes for the right one. Up to three compactions are in progress at a
 * time, and end in any order.
 */
@Tag("long")
@Tag("generated")
class CompactionModelTest {
  private static final int KEYS = 24;
  private static final int STEPS = 400;

  /** Small enough that a few hundred writes make several levels and many files. */
  private static final TreeShape SHAPE = new TreeShape(3, 200, 3, 50);

  private final MemoryTables tables = new MemoryTables();

  /** Every write there was, by key, ascending. */
  private final Map<String, List<Entry>> history = new HashMap<>();

  private final List<RangeTombstone> deletedRanges = new ArrayList<>();
  private final List<Running> running = new ArrayList<>();
  private final TreeSet<Long> snapshots = new TreeSet<>();

  private List<Entry> memtable = new ArrayList<>();
  private List<RangeTombstone> memtableDeletions = new ArrayList<>();
  private Version version = Version.empty(5, Entry.ORDER);
  private long sequence;
  private long nowMillis = 1000;

  /** The latest time at which values were dropped because they had ended. */
  private long latestMillis;

  /** A compaction that has read its files and written others, which no caller sees yet. */
  private record Running(CompactionPlan plan, VersionEdit edit) {}

  private static CompactionStrategy strategy(SeededRandom random) {
    return random.nextBoolean() ? new Leveled(SHAPE) : new SizeTiered(SHAPE);
  }

  @Seeds(value = 300, longTier = 150)
  @Tag("soak")
  void readsLikeTheHistoryOfAllWritesWithMoreSeeds(SeededRandom random) {
    readsLikeTheHistoryOfAllWrites(random);
  }

  private enum Step {
    OPEN_SNAPSHOT,
    CLOSE_SNAPSHOT,
    ADVANCE_CLOCK,
    TURN_CLOCK_BACK,
    CHANGE_STRATEGY,
    @Weight(4)
    FLUSH,
    COMPACT_STEPWISE,
    @Weight(30)
    WRITE
  }

  @Seeds(80)
  void readsLikeTheHistoryOfAllWrites(SeededRandom random) {
    CompactionJob job =
        new CompactionJob(
            Entry.ORDER,
            tables,
            () -> snapshots.stream().mapToLong(Long::longValue).toArray(),
            () -> nowMillis,
            CompactionMergeTest.LIST,
            (reason, bytes) -> {});
    CompactionStrategy strategy = strategy(random);
    for (int step = 0; step < STEPS; step++) {
      switch (Choices.sample(random, Step.class)) {
        case OPEN_SNAPSHOT -> snapshots.add(sequence);
        case CLOSE_SNAPSHOT -> snapshots.pollFirst();
        case ADVANCE_CLOCK -> nowMillis += random.nextInt(20);
        case TURN_CLOCK_BACK -> nowMillis -= random.nextInt(20);
        case CHANGE_STRATEGY -> {
          finishAll();
          strategy = strategy(random);
        }
        case COMPACT_STEPWISE -> compactStepwise(job, random);
        case FLUSH -> flush(job);
        case WRITE -> write(random);
      }
      if (random.nextInt(20) == 0) {
        finishAll();
        begin(job, anyPlan(random));
        finishAll();
      }
      begin(job, plan(strategy, random));
      while (running.size() > random.nextInt(4)) {
        finish(random.nextInt(running.size()));
      }
    }
    finishAll();
    flush(job);
    snapshots.clear();
    begin(job, everything());
    finishAll();
    assertThat(version.files())
        .as("nothing is left that deletes")
        .allMatch(file -> file.tombstones() + file.rangeTombstones() == 0);
  }

  /** Sometimes stops halfway, as after a crash. */
  private void compactStepwise(CompactionJob job, SeededRandom random) {
    finishAll();
    StepwiseCompaction steps = new StepwiseCompaction(version, 20);
    while (random.nextInt(6) > 0 && !steps.next(version).inputs().isEmpty()) {
      assertThat(steps.next(version).files()).hasSizeLessThanOrEqualTo(4);
      begin(job, steps.next(version));
      finishAll();
    }
  }

  private enum Write {
    DELETE_RANGE,
    @Weight(4)
    DELETE,
    @Weight(3)
    MERGE,
    @Weight(4)
    PUT_WITH_EXPIRY,
    @Weight(8)
    PUT
  }

  private void write(SeededRandom random) {
    sequence++;
    String key = "k%02d".formatted(random.nextInt(KEYS));
    String value = Long.toString(sequence);
    Write choice = Choices.sample(random, Write.class);
    if (choice == Write.DELETE_RANGE) {
      String other = "k%02d".formatted(random.nextInt(KEYS));
      RangeTombstone range = Entry.deleteRange(key, other, sequence);
      memtableDeletions.add(range);
      deletedRanges.add(range);
      return;
    }
    Entry entry =
        switch (choice) {
          case DELETE -> Entry.delete(key, sequence);
          case MERGE -> Entry.merge(key, sequence, value);
          case PUT_WITH_EXPIRY ->
              Entry.putUntil(key, sequence, nowMillis + random.nextInt(30), value);
          default -> Entry.put(key, sequence, value);
        };
    memtable.add(entry);
    history.computeIfAbsent(key, none -> new ArrayList<>()).add(entry);
  }

  private void flush(CompactionJob job) {
    latestMillis = Math.max(latestMillis, nowMillis);
    VersionEdit edit =
        job.flush(List.of(new ListCursor(memtable)), memtableDeletions, () -> false).build();
    version = version.apply(edit);
    memtable = new ArrayList<>();
    memtableDeletions = new ArrayList<>();
    check();
  }

  private @Nullable CompactionPlan plan(CompactionStrategy strategy, SeededRandom random) {
    CompactionPlan needed = strategy.pick(version, this::isBusy);
    return needed == null && random.nextInt(10) == 0
        ? strategy.pickIdle(version, this::isBusy)
        : needed;
  }

  private boolean isBusy(FileMetadata file) {
    return running.stream().anyMatch(other -> other.plan().files().contains(file));
  }

  /** Some neighboring runs, whether that is wise or not. */
  private @Nullable CompactionPlan anyPlan(SeededRandom random) {
    Tiers tiers = new Tiers(version, file -> false, SHAPE);
    int runs = tiers.runs().size();
    int from = random.nextInt(runs + 1);
    int to = from + random.nextInt(runs - from + 1);
    return from == to ? null : tiers.merge(CompactionReason.MANUAL, from, to);
  }

  private @Nullable CompactionPlan everything() {
    Tiers tiers = new Tiers(version, file -> false, SHAPE);
    return tiers.runs().isEmpty()
        ? null
        : tiers.merge(CompactionReason.MANUAL, 0, tiers.runs().size());
  }

  private void begin(CompactionJob job, @Nullable CompactionPlan plan) {
    if (plan != null) {
      latestMillis = Math.max(latestMillis, nowMillis);
      VersionEdit edit = job.compact(version, plan, () -> false).build();
      running.add(new Running(plan, edit));
    }
  }

  private void finishAll() {
    while (!running.isEmpty()) {
      finish(0);
    }
  }

  private void finish(int index) {
    Running done = running.remove(index);
    version = version.apply(done.edit());
    if (done.plan().action() == CompactionPlan.Action.MERGE) {
      tables.discard(done.plan().files());
    }
    check();
  }

  private void check() {
    version.check();
    List<Long> readers = new ArrayList<>(snapshots);
    readers.add(sequence);
    for (long reader : readers) {
      for (int i = 0; i < KEYS; i++) {
        String key = "k%02d".formatted(i);
        String found = read(key, reader);
        if (!Objects.equals(found, expected(key, reader, nowMillis))) {
          assertThat(found)
              .as("%s as of %d in %s", key, reader, version.runs())
              .isEqualTo(expected(key, reader, latestMillis));
        }
      }
    }
  }

  /** What the history says: folds all versions from the newest down to the first that decides. */
  private @Nullable String expected(String key, long reader, long atMillis) {
    List<Entry> entries = history.getOrDefault(key, List.of());
    long deleted =
        deletedRanges.stream()
            .filter(range -> range.sequence() <= reader && covers(range, key))
            .mapToLong(RangeTombstone::sequence)
            .max()
            .orElse(-1);
    Reading reading = new Reading(atMillis);
    for (int i = entries.size() - 1; i >= 0; i--) {
      Entry entry = entries.get(i);
      if (entry.sequence() > reader) {
        continue;
      }
      boolean isDropped = entry.sequence() < deleted;
      if (reading.ends(isDropped ? Entry.delete(key, entry.sequence()) : entry)) {
        break;
      }
    }
    return reading.value;
  }

  private static boolean covers(RangeTombstone range, String key) {
    byte[] bytes = Entry.bytes(key);
    return new KeyRange(range.from(), range.to(), true)
            .overlaps(KeyRange.closed(bytes, bytes), Entry.ORDER)
        && Entry.ORDER.compare(range.from(), 0, 3, range.to(), 0, 3) < 0;
  }

  /**
   * What the store says: run by run from new to old, and no further than the first that decides.
   */
  private @Nullable String read(String key, long reader) {
    Reading reading = new Reading(nowMillis);
    if (search(reading, key, reader, memtable, memtableDeletions)) {
      return reading.value;
    }
    KeyRange point = KeyRange.closed(Entry.bytes(key), Entry.bytes(key));
    for (SortedRun run : version.runs()) {
      for (FileMetadata file : run.files()) {
        MemoryTables.Table table = tables.table(file);
        if (file.keys().overlaps(point, Entry.ORDER)
            && search(reading, key, reader, table.entries(), table.deletions())) {
          return reading.value;
        }
      }
    }
    return reading.value;
  }

  private static boolean search(
      Reading reading,
      String key,
      long reader,
      List<Entry> entries,
      List<RangeTombstone> deletions) {
    for (RangeTombstone range : deletions) {
      if (range.sequence() <= reader && covers(range, key)) {
        reading.deleted = Math.max(reading.deleted, range.sequence());
      }
    }
    return entries.stream()
        .filter(e -> e.key().equals(key) && e.sequence() <= reader)
        .sorted(Entry.IN_ORDER)
        .anyMatch(reading::ends);
  }

  /** Folds versions of a key that come from new to old. */
  private static final class Reading {
    private final long atMillis;
    private long deleted = -1;
    private @Nullable String value;

    Reading(long atMillis) {
      this.atMillis = atMillis;
    }

    boolean ends(Entry entry) {
      if (entry.sequence() < deleted) {
        return true;
      }
      switch (entry.kind()) {
        case Trailer.MERGE -> {
          prepend(entry.value());
          return false;
        }
        case Trailer.PUT -> prepend(entry.value());
        case Trailer.PUT_UNTIL -> {
          if (ByteBuffer.wrap(Entry.bytes(entry.value())).getLong() > atMillis) {
            prepend(entry.value().substring(Long.BYTES));
          }
        }
        default -> {}
      }
      return true;
    }

    private void prepend(String older) {
      value = value == null ? older : older + "," + value;
    }
  }
}
