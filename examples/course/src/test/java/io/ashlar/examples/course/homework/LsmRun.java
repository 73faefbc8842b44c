package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.LsmStep.quote;

import io.ashlar.examples.course.homework.LsmAdvice.Symptom;
import io.ashlar.examples.course.homework.LsmStep.Kind;
import io.ashlar.examples.course.homework.lsm.LsmStore;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Runs the learner's store beside a {@code TreeMap}, and compares the two. A failure tells what was
 * expected, the history and the likely mistake.
 */
final class LsmRun {
  /** A memtable size that only an explicit flush ends. */
  static final int UNLIMITED = 16 << 20;

  private static final String ABOVE_ALL_KEYS = "\uffff".repeat(100);
  private static final int MAX_ITEMS_SHOWN = 16;

  /** The phases that add methods. A run calls only those of its phase and the earlier ones. */
  enum Phase {
    LOG,
    TABLES,
    COMPACTION;

    boolean includes(Phase other) {
      return compareTo(other) >= 0;
    }
  }

  final Phase phase;
  final LsmDisk disk;
  final LsmHistory history = new LsmHistory();

  /** If set, this explains any wrong result, because a power loss is its likely cause. */
  String powerLossAdvice;

  private final int memTableBytes;
  private final NavigableMap<String, String> model = new TreeMap<>();

  /** All keys that were ever written, and three that never are: before, among and after them. */
  private final NavigableSet<String> keys = new TreeSet<>(List.of("!", "b?", "~"));

  private final SeededRandom random = SeededRandom.of(1);
  private Kind lastKind = Kind.RESTART;
  private LsmStore store;

  /** Creates a run whose store is not open yet. */
  LsmRun(Phase phase, int memTableBytes, LsmDisk disk) {
    this.phase = phase;
    this.memTableBytes = memTableBytes;
    this.disk = disk;
  }

  static LsmRun start(Phase phase) {
    return start(phase, UNLIMITED);
  }

  static LsmRun start(Phase phase, int memTableBytes) {
    LsmRun run = new LsmRun(phase, memTableBytes, LsmDisk.withEmptyDirectory());
    run.history.add(
        "open an empty store"
            + (memTableBytes == UNLIMITED ? "" : " with memTableBytes = " + memTableBytes));
    run.open();
    return run;
  }

  /** Returns a run with the same past on another disk. Its store is not open yet. */
  LsmRun continueOn(LsmDisk image) {
    LsmRun next = new LsmRun(phase, memTableBytes, image);
    next.model.putAll(model);
    next.keys.addAll(keys);
    next.history.addAll(history);
    return next;
  }

  void open() {
    store = call("Opening the store", null, () -> new LsmStore(disk.directory, memTableBytes));
  }

  void check(LsmStep... steps) {
    check(List.of(steps));
  }

  /** Performs steps, and compares the store with the model after each. */
  void check(List<LsmStep> steps) {
    for (LsmStep step : steps) {
      perform(step);
      compare();
    }
  }

  void perform(List<LsmStep> steps) {
    steps.forEach(this::perform);
  }

  /** Performs a step without reading. */
  void perform(LsmStep step) {
    history.add(step);
    lastKind = step.kind();
    long createdBefore = disk.files.operationCount(OperationKind.CREATE);
    call(
        step,
        step.key(),
        () -> {
          switch (step.kind()) {
            case PUT -> store.put(step.key(), step.value());
            case DELETE -> store.delete(step.key());
            case FLUSH -> store.flush();
            case COMPACT -> store.compact();
            case RESTART -> restart();
          }
          return null;
        });
    if (step.key() != null) {
      expect(step.key(), step.value());
      if (disk.files.operationCount(OperationKind.CREATE) > createdBefore) {
        history.add("that write creates files, as a flush does");
        lastKind = Kind.FLUSH;
      }
    }
  }

  private void restart() throws IOException {
    store.close();
    if (disk.files.openChannelCount() > 0) {
      throw failure(
          "After close(), %s files are open, but expected none."
              .formatted(disk.files.openChannelCount()),
          null,
          "Close every table in close(), and the inputs of a compaction when it ends. A"
              + " deleted file keeps its disk space while it is open.");
    }
    open();
  }

  /** Returns the kind of the last step. A write that has filled the memtable counts as a flush. */
  Kind lastKind() {
    return lastKind;
  }

  /** Returns the model's value of a key, or null. */
  String expected(String key) {
    return model.get(key);
  }

  /** Sets the model's value of a key, or deletes it if the value is null. */
  void expect(String key, String value) {
    keys.add(key);
    model.compute(key, (same, old) -> value);
  }

  /** Reads every key, and from phase 2 on also scans the whole store and some ranges. */
  void compare() {
    keys.forEach(this::compareGet);
    if (phase.includes(Phase.TABLES)) {
      compareScan("", ABOVE_ALL_KEYS);
      List<String> bounds = List.copyOf(keys);
      for (int i = 0; i <= bounds.size() / 6; i++) {
        int first = random.nextInt(bounds.size());
        int last = Math.min(first + random.nextInt(8), bounds.size() - 1);
        compareScan(bounds.get(first), bounds.get(last));
      }
    }
  }

  void compareGet(String key) {
    String found = get(key);
    if (!Objects.equals(found, expected(key))) {
      throw failure(
          "get(%s) returned %s, but expected %s."
              .formatted(quote(key), quote(found), quote(expected(key))),
          key,
          explain(
              key,
              found,
              isScannedCorrectly(key)
                  ? LsmAdvice::forGet
                  : symptom -> LsmAdvice.forStep(lastKind, symptom)));
    }
  }

  private boolean isScannedCorrectly(String key) {
    try {
      return phase.includes(Phase.TABLES)
          && Objects.equals(toMap(store.scan("", ABOVE_ALL_KEYS)).get(key), expected(key));
    } catch (IOException | RuntimeException | Todo e) {
      return false; // The failure of get is the one to report.
    }
  }

  void compareScan(String from, String to) {
    String scan = "scan(%s, %s)".formatted(quote(from), quote(to));
    List<Map.Entry<String, String>> found =
        call(scan, null, () -> List.copyOf(store.scan(from, to)));
    Map<String, String> range = model.subMap(from, to);
    if (found.equals(List.copyOf(range.entrySet()))) {
      return;
    }
    Map<String, String> values = toMap(found);
    for (String key : keys.subSet(from, to)) {
      if (!Objects.equals(values.get(key), expected(key))) {
        throw failure(
            "%s found %s for the key %s, but expected %s."
                .formatted(scan, quote(values.get(key)), quote(key), quote(expected(key))),
            key,
            explain(key, values.get(key), LsmAdvice::forScan));
      }
    }
    throw failure(
        "%s returned %s, but expected %s."
            .formatted(scan, describe(found), describe(range.entrySet())),
        null,
        LsmAdvice.SCAN_BOUNDS);
  }

  private static Map<String, String> toMap(List<Map.Entry<String, String>> entries) {
    Map<String, String> values = new HashMap<>();
    entries.forEach(entry -> values.putIfAbsent(entry.getKey(), entry.getValue()));
    return values;
  }

  private static String describe(Collection<Map.Entry<String, String>> entries) {
    return "the keys " + abbreviate(entries.stream().map(entry -> quote(entry.getKey())).toList());
  }

  private static String abbreviate(List<String> items) {
    return items.size() <= MAX_ITEMS_SHOWN
        ? items.toString()
        : "%s and %s more"
            .formatted(items.subList(0, MAX_ITEMS_SHOWN), items.size() - MAX_ITEMS_SHOWN);
  }

  private String explain(String key, String found, Function<Symptom, String> advice) {
    if (found == null) {
      return expected(key).isEmpty() ? LsmAdvice.FORMAT : advice.apply(Symptom.MISSING_VALUE);
    }
    if (!history.contains(LsmStep.put(key, found))) {
      return LsmAdvice.FORMAT + " Also check that a search compares the key that it finds.";
    }
    return advice.apply(expected(key) == null ? Symptom.DELETED_VALUE : Symptom.OLD_VALUE);
  }

  String get(String key) {
    return call("get(" + quote(key) + ")", key, () -> store.get(key));
  }

  /**
   * Fails if a cost is too high.
   *
   * @param cost the start of a sentence, such as "A get read"
   */
  void requireAtMost(String cost, long bytes, long maxBytes, String advice) {
    if (bytes > maxBytes) {
      throw failure(
          String.format(
              Locale.ROOT, "%s %,d bytes, but expected at most %,d.", cost, bytes, maxBytes),
          null,
          advice);
    }
  }

  private <T> T call(Object description, String key, Callable<T> learnersCode) {
    try {
      return learnersCode.call();
    } catch (Exception | StackOverflowError | OutOfMemoryError thrown) {
      // A length that was read from a torn file can exceed any heap.
      AssertionError failure =
          failure(
              "%s threw %s, but was expected to succeed.".formatted(description, thrown),
              key,
              LsmAdvice.EXCEPTION);
      failure.initCause(thrown);
      throw failure;
    }
  }

  private AssertionError failure(String observation, String key, String advice) {
    List<String> files =
        disk.content().entrySet().stream()
            .map(file -> "%s (%s bytes)".formatted(file.getKey(), file.getValue().capacity()))
            .toList();
    return new AssertionError(
        "%s\nThe history was:\n%sThe files are now %s.\nLikely mistake: %s"
            .formatted(
                observation,
                history.tell(key),
                abbreviate(files),
                Objects.requireNonNullElse(powerLossAdvice, advice)));
  }
}
