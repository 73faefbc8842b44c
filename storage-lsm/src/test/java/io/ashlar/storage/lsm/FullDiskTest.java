package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On a disk that is full at times, no file can grow then; what a file has, it keeps. */
class FullDiskTest {
  private static final int WRITES = 1500;

  /** In writes; the disk is full for the first half of it. */
  private static final int PERIOD = 300;

  /** A failed flush is retried after at most this many writes. */
  private static final int PAUSE = 25;

  /** More than the log grows by at once. */
  private static final int LONG_VALUE = 3 << 19;

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Map<String, Long> sizes = new HashMap<>();
  private boolean isFull;
  private long nanos;

  FullDiskTest() {
    disk.inject(FileFault.noSpace(), this::findsNoSpace);
  }

  /** The few bytes of a manifest fit into what it has. */
  private boolean findsNoSpace(FileOperation operation) {
    String path = operation.path();
    long size = sizes.getOrDefault(path, 0L);
    if (operation.kind() == OperationKind.RENAME) {
      sizes.put(Objects.requireNonNull(operation.target()), size);
    }
    long end = operation.position() + operation.length();
    if (operation.kind() != OperationKind.WRITE || end <= size || !path.matches(".*(sst|log)")) {
      return false;
    }
    if (!isFull) {
      sizes.put(path, end);
    }
    return isFull;
  }

  private LsmOptions options(SeededRandom random) {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(4096)
        .ticker(() -> nanos)
        .random(random)
        .executor(Runnable::run)
        .build();
  }

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  @Tag("generated")
  @Seeds(10)
  @Tag("long")
  void resumesWhenSpaceIsFreed(SeededRandom random) {
    Map<Integer, byte[]> written = new HashMap<>();
    int phase = random.nextInt(PERIOD);
    int rejected = 0;
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(random))) {
      for (int i = 0; i < WRITES; i++) {
        int time = (i + phase) % PERIOD;
        isFull = time < PERIOD / 2;
        nanos += Duration.ofMillis(200).toNanos();
        int key = random.nextInt(300);
        byte[] value = ByteBuffer.allocate(4 + random.nextInt(400)).putInt(i).array();
        try {
          WriteBatch batch = new WriteBatch().put(bytes(key), value);
          store.write(batch, i % 3 == 0 ? WriteOptions.sync() : Buffered.WRITES);
          written.put(key, value);
        } catch (StorageException e) {
          assertThat(time).as("%s", e).isLessThanOrEqualTo(PERIOD / 2 + PAUSE);
          rejected++;
        }
        assertThat(store.get(bytes(key))).isEqualTo(written.get(key));
      }
      isFull = false;
      nanos += Duration.ofSeconds(5).toNanos();
      store.write(new WriteBatch().put(bytes(WRITES), bytes(0)), WriteOptions.sync());
      assertThat(store.stats().isWritable()).isTrue();
    }

    assertThat(rejected).isPositive();
    CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, random);
    try (LsmStore store = LsmStore.open(after.getPath("/db"), options(random))) {
      written.forEach((key, value) -> assertThat(store.get(bytes(key))).isEqualTo(value));
    }
  }

  @Test
  void flushesImmediatelyWhenAskedTo() {
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(SeededRandom.of(1)))) {
      store.put(bytes(1), bytes(1));
      disk.inject(
          FileFault.noSpace(),
          operation ->
              operation.kind() == OperationKind.WRITE && operation.path().endsWith(".sst"));
      assertThatThrownBy(store::flush)
          .isInstanceOf(StorageException.class)
          .hasMessageStartingWith("cannot flush now: ")
          .hasRootCauseMessage("No space left on device");

      disk.clearFaults();
      store.flush();

      assertThat(store.stats().levels().get(0).tables()).isOne();
    }
  }

  private LsmStore openForLongValues() {
    return LsmStore.open(
        disk.getPath("/db"),
        Buffered.options()
            .memoryBytes(64 << 20)
            .memTableBytes(4 << 20)
            .random(SeededRandom.of(1))
            .executor(Runnable::run)
            .build());
  }

  /** Fails without {@code log.reserve}: the log then has a part of the write, and takes no more. */
  @Test
  void aWriteThatDoesNotFitInTheLogDoesNotFailTheStore() {
    try (LsmStore store = openForLongValues()) {
      store.put(bytes(1), bytes(1));
      isFull = true;

      assertThatThrownBy(() -> store.put(bytes(1), new byte[LONG_VALUE]))
          .isInstanceOf(StorageException.class)
          .hasRootCauseMessage("No space left on device");

      assertThat(store.stats().isWritable()).isTrue();
      assertThat(store.get(bytes(1))).isEqualTo(bytes(1));
      isFull = false;
      store.put(bytes(1), bytes(2));
      assertThat(store.get(bytes(1))).isEqualTo(bytes(2));
    }
  }

  @Test
  void aLargeBatchThatCannotRollTheLogDoesNotFailTheStore() {
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(SeededRandom.of(1)))) {
      disk.inject(
          FileFault.noSpace(),
          operation ->
              operation.kind() == OperationKind.WRITE && operation.path().endsWith("3.log"));

      assertThatThrownBy(() -> store.put(bytes(1), new byte[3000]))
          .isInstanceOf(StorageException.class);

      assertThat(store.stats().isWritable()).isTrue();
      assertThat(store.get(bytes(1))).isNull();
      disk.clearFaults();
      store.put(bytes(1), new byte[3000]);
      assertThat(store.get(bytes(1))).hasSize(3000);
    }
  }

  @Test
  void flushesAFullMemTableThoughTheNextWriteFindsNoSpace() {
    try (LsmStore store = openForLongValues()) {
      for (int i = 0; i < 3; i++) {
        store.put(bytes(i), new byte[LONG_VALUE]);
      }
      disk.inject(
          FileFault.noSpace(),
          operation ->
              operation.kind() == OperationKind.WRITE
                  && operation.path().endsWith(".log")
                  && operation.position() >= 1 << 20);

      assertThatThrownBy(() -> store.put(bytes(3), new byte[LONG_VALUE]))
          .isInstanceOf(StorageException.class);

      assertThat(store.stats().levels().get(0).tables()).isOne();
    }
  }

  @Test
  void closeSyncsTheLogEvenOnAFullDisk() {
    LsmStore store = LsmStore.open(disk.getPath("/db"), options(SeededRandom.of(1)));
    store.put(bytes(1), bytes(1));
    store.write(
        new WriteBatch().put(bytes(2), bytes(2)), WriteOptions.ofDefaults().with(Durability.NONE));
    isFull = true;

    assertThatThrownBy(store::close).isInstanceOf(StorageException.class);

    CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));
    try (LsmStore again = LsmStore.open(after.getPath("/db"), options(SeededRandom.of(1)))) {
      assertThat(again.get(bytes(1))).isEqualTo(bytes(1));
    }
  }
}
