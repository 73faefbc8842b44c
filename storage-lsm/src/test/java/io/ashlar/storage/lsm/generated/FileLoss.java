package io.ashlar.storage.lsm.generated;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.StallPolicy;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.WriteStallException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;

/**
 * Damages a file of a store, which then either has all its content, or does not open and keeps its
 * tables.
 */
final class FileLoss {
  enum Kind {
    ALL_SEGMENTS,
    SEGMENT,
    CONTENT_OF_A_SEGMENT,
    RECORD,
    TABLE,
    CONTENT_OF_A_TABLE,
    CURRENT,
    MANIFEST,
    END_OF_THE_MANIFEST
  }

  private static final String FLUSHED = "in a table";
  private static final String LOGGED = "in the log ";

  private final LsmOptionsBuilder options;
  private final SeededRandom random;
  private final Kind kind;
  private NavigableMap<String, String> content;

  FileLoss(LsmOptionsBuilder options, SeededRandom random, Kind kind) {
    this.options = options;
    this.random = random;
    this.kind = kind;
  }

  /** Returns whether the store has refused to open. The executor is that of the options. */
  boolean run(Path directory, HeldExecutor executor) {
    Path damaged = fill(directory, executor);
    try {
      destroy(damaged);
      List<Path> tables = files(damaged, ".sst");
      LsmStore store;
      try {
        store = open(damaged);
      } catch (CorruptionException e) {
        assertThatThrownBy(() -> open(damaged))
            .as("%s", kind)
            .isInstanceOf(CorruptionException.class);
        assertThat(files(damaged, ".sst")).as("%s", kind).isEqualTo(tables);
        rescue(damaged);
        return true;
      }
      try (store) {
        assertThat(kind).isNotIn(Kind.ALL_SEGMENTS, Kind.CURRENT, Kind.MANIFEST);
        assertThat(StoreHistoryTest.scan(store))
            .as("after the loss of %s", kind)
            .isEqualTo(content);
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private LsmStore open(Path directory) {
    return LsmStore.open(directory, options.build());
  }

  /** Only a closed store notices the loss of writes that were not synced. */
  private Path fill(Path directory, HeldExecutor executor) {
    boolean isKilled = random.nextBoolean();
    try (LsmStore store = open(directory)) {
      store.put(bytes(FLUSHED), bytes("1"));
      store.flush();
      if (random.nextInt(3) == 0) {
        store.compact();
      }
      if (isKilled) {
        executor.hold(); // The writes then stay in several segments.
      }
      try {
        writeToTheLog(store, isKilled || random.nextBoolean());
        content = StoreHistoryTest.scan(store);
        CrashFileSystem disk = (CrashFileSystem) directory.getFileSystem();
        return isKilled
            ? disk.crash(CrashPolicy.PROCESS_KILL, random).getPath(directory.toString())
            : directory;
      } finally {
        executor.release();
      }
    }
  }

  private void writeToTheLog(LsmStore store, boolean isSynced) {
    WriteOptions writing =
        (isSynced ? WriteOptions.sync() : Buffered.WRITES).with(StallPolicy.failFast());
    try {
      for (int i = 0, count = random.nextInt(kind == Kind.RECORD ? 2 : 0, 7); i < count; i++) {
        store.write(
            new WriteBatch()
                .put(bytes(LOGGED + i), bytes("v".repeat(random.nextInt(i < 2 ? 900 : 2_500)))),
            writing);
      }
    } catch (WriteStallException e) {
      assertThat(e.retryAfter()).isPositive();
    }
  }

  private void destroy(Path directory) throws IOException {
    switch (kind) {
      case ALL_SEGMENTS -> {
        for (Path log : files(directory, ".log")) {
          Files.delete(log);
        }
      }
      case SEGMENT -> Files.delete(any(directory, ".log"));
      case CONTENT_OF_A_SEGMENT -> Files.write(any(directory, ".log"), new byte[0]);
      case RECORD -> {
        for (Path log : files(directory, ".log")) {
          String text = Files.readString(log, ISO_8859_1);
          if (content.containsKey(LOGGED + 1)) { // Damage to the last sync looks like a power loss.
            Files.writeString(log, text.replace(LOGGED + 0, LOGGED + 9), ISO_8859_1);
          }
        }
      }
      case TABLE -> Files.delete(any(directory, ".sst"));
      case CONTENT_OF_A_TABLE -> {
        byte[] other = Files.readAllBytes(any(directory, ".sst"));
        Files.write(
            any(directory, ".sst"),
            random.nextBoolean() ? other : Arrays.copyOf(other, random.nextInt(other.length)));
      }
      case CURRENT -> Files.delete(directory.resolve("CURRENT"));
      case MANIFEST -> Files.delete(any(directory, "MANIFEST"));
      case END_OF_THE_MANIFEST -> {
        Path manifest = any(directory, "MANIFEST");
        byte[] bytes = Files.readAllBytes(manifest);
        int lost = 1 + random.nextInt(Math.min(bytes.length, 50 << random.nextInt(6)));
        Files.write(manifest, Arrays.copyOf(bytes, bytes.length - lost));
      }
    }
  }

  private void rescue(Path damaged) {
    if (kind == Kind.RECORD) {
      content.remove(LOGGED + 0);
      LsmOptions skipping = options.recoveryMode(RecoveryMode.SKIP_CORRUPT).build();
      options.recoveryMode(RecoveryMode.POINT_IN_TIME);
      for (LsmOptions each : List.of(skipping, options.build())) {
        try (LsmStore store = LsmStore.open(damaged, each)) {
          assertThat(StoreHistoryTest.scan(store)).as("after SKIP_CORRUPT").isEqualTo(content);
        }
      }
      return;
    }
    Path copy = damaged.resolveSibling("rescued");
    assertThat(LsmStore.repair(damaged, copy, options.build()))
        .as("%s is reported", kind)
        .isNotEmpty();
    List<String> expected = new ArrayList<>(content.tailMap(FLUSHED).keySet());
    switch (kind) {
      case ALL_SEGMENTS, SEGMENT, CONTENT_OF_A_SEGMENT -> expected.retainAll(List.of(FLUSHED));
      case TABLE, CONTENT_OF_A_TABLE -> expected.clear();
      default -> {}
    }
    try (LsmStore store = open(copy)) {
      assertThat(StoreHistoryTest.scan(store).keySet())
          .as("repair of %s", kind)
          .containsAll(expected);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private Path any(Path directory, String part) throws IOException {
    List<Path> files = files(directory, part);
    return files.get(random.nextInt(files.size()));
  }

  private static List<Path> files(Path directory, String part) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toString().contains(part)).sorted().toList();
    }
  }
}
