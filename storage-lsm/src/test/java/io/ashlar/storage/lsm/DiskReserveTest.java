package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A disk of 400 KiB. */
@Tag("long")
class DiskReserveTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Map<String, Long> sizes = new HashMap<>();
  private long capacity = 400 << 10;

  /** The files that may find no space. The few bytes of the others always do. */
  private String bounded = ".*(sst|log|RESERVE)";

  private long nanos;
  private int keys;

  DiskReserveTest() {
    disk.inject(FileFault.noSpace(), this::findsNoSpace);
  }

  private boolean findsNoSpace(FileOperation operation) {
    String path = operation.path();
    long size = sizes.getOrDefault(path, 0L);
    switch (operation.kind()) {
      case WRITE -> {
        long end = Math.max(size, operation.position() + operation.length());
        if (end > size && used() + end - size > capacity && path.matches(bounded)) {
          return true;
        }
        sizes.put(path, end);
      }
      case TRUNCATE -> sizes.put(path, Math.min(size, operation.position()));
      case DELETE -> sizes.remove(path);
      case RENAME -> {
        sizes.remove(path);
        sizes.put(Objects.requireNonNull(operation.target()), size);
      }
      default -> {
        // Needs no space.
      }
    }
    return false;
  }

  private long used() {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private LsmOptionsBuilder options() {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(4096)
        .reserveBytes(64 << 10)
        .ticker(() -> nanos)
        .random(SeededRandom.of(1))
        .executor(Runnable::run);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /** Returns how many new entries the store accepts. */
  private int fill(LsmStore store) {
    int accepted = 0;
    for (int rejected = 0; rejected < 20; keys++) {
      nanos += Duration.ofSeconds(1).toNanos();
      byte[] value = new byte[400];
      SeededRandom.of(keys).nextBytes(value);
      try {
        store.put(key(keys), value);
        accepted++;
        rejected = 0;
      } catch (StorageException e) {
        rejected++;
      }
    }
    return accepted;
  }

  /** Fails without a reserve: not even the deletion is accepted. */
  @Test
  void aStoreOnAFullDiskCanBeEmptiedAndFilledAgain() {
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options().build())) {
      int accepted = fill(store);
      assertThat(accepted).isGreaterThan(300);

      store.deleteRange(key(0), null);
      store.compact();

      assertThat(store.stats().tableBytes()).isZero();
      nanos += Duration.ofSeconds(10).toNanos();
      assertThat(fill(store)).isGreaterThan(accepted / 2);
      assertThat(store.stats().isWritable()).isTrue();
    }
  }

  /** Fails if the log's files are reused indefinitely, each at the size of its largest batch. */
  @Test
  void compactionFreesTheLogSpaceOfLargeBatches() {
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options().reserveBytes(0).build())) {
      for (int i = 0; i < 3; i++) {
        store.put(key(i), new byte[50 << 10]);
      }

      store.deleteRange(key(0), null);
      store.compact();

      assertThat(used()).isLessThan(50 << 10);
    }
  }

  @Tag("generated")
  @Seeds(8)
  void fullDiskOfAnySizeCanBeFreedWithOrWithoutARestart(SeededRandom random) {
    capacity = random.nextInt(250 << 10, 500 << 10);
    LsmOptions options =
        options().compactionStyle(CompactionStyle.values()[random.nextInt(2)]).build();
    LsmStore store = LsmStore.open(disk.getPath("/db"), options);
    for (int cycle = 0; cycle < 3; cycle++) {
      nanos += Duration.ofSeconds(10).toNanos();
      int first = keys;
      assertThat(fill(store)).as("entries in cycle %s", cycle).isGreaterThan(100);
      for (int restarts = random.nextInt(3); restarts > 0; restarts--) {
        store.close();
        store = LsmStore.open(disk.getPath("/db"), options);
      }
      assertThat(store.get(key(first))).hasSize(400);

      store.deleteRange(key(0), null);
      store.compact();

      assertThat(store.stats().tableBytes()).isZero();
    }
    store.close();
  }

  /** The documented procedure frees a part of the data, on a disk on which every byte counts. */
  @Tag("generated")
  @Seeds(
      value = 3,
      quick = 1,
      pinned = {0x25405fb0044e23bcL, 0x9e14d44fe48476feL})
  void deletingAPartAndCompactingFreesAFullDisk(SeededRandom random) throws IOException {
    boolean isAutomatic = random.nextInt(3) == 0;
    long bytes = (isAutomatic ? 8 << 20 : 1 << 20) + random.nextInt(1 << 19);
    LsmOptionsBuilder builder =
        Buffered.options()
            .memoryBytes(1 << 20)
            .memTableBytes(isAutomatic ? 64 << 10 : 16 << 10)
            .ticker(() -> nanos += 100_000)
            .random(random)
            .executor(Runnable::run);
    LsmOptions options = (isAutomatic ? builder : builder.reserveBytes(256 << 10)).build();
    CrashFileSystem small = CrashFileSystem.create();
    small.setCapacity(bytes);
    NavigableMap<Integer, byte[]> model = new TreeMap<>();
    LsmStore store = LsmStore.open(small.getPath("/db"), options);
    for (int cycle = 0; cycle < 2; cycle++) {
      int before = model.size();
      fill(store, model, random, isAutomatic ? 4_000 : 1_000);
      assertThat(model.size() - before).as("entries in cycle %s", cycle).isGreaterThan(50);
      for (int restarts = random.nextInt(3); restarts > 0; restarts--) {
        if (random.nextBoolean()) {
          store.close();
        }
        bytes -= takenByOthers(small.getPath("/db"), 256 << 10, random);
        small = small.crash(CrashPolicy.PROCESS_KILL, random);
        small.setCapacity(bytes);
        store = LsmStore.open(small.getPath("/db"), options);
        fill(store, model, random, isAutomatic ? 4_000 : 1_000);
      }
      for (int turns = random.nextInt(3);
          turns > 0;
          turns--) { // The application keeps trying to write.
        for (int left = 20; left > 0; left--) {
          byte[] last = key(model.pollLastEntry().getKey());
          store = perform(open -> open.delete(last), store, small, options);
        }
        fill(store, model, random, isAutomatic ? 4_000 : 1_000);
      }
      for (Consumer<LsmStore> deletion : deletionsOfHalf(model, random)) {
        store = perform(deletion, store, small, options);
      }
      store = perform(LsmStore::compact, store, small, options);
      for (Map.Entry<Integer, byte[]> entry : model.entrySet()) {
        assertThat(Arrays.equals(store.get(key(entry.getKey())), entry.getValue())).isTrue();
      }
      assertThat(store.stats().levels().stream().mapToLong(LsmStats.Level::entries).sum())
          .isEqualTo(model.size());
    }
    store.put(key(0), new byte[1_000]);
    store.close();
  }

  /**
   * Performs a step of the procedure, and returns the store. As documented, that must be reopened
   * if the manifest has found no space. No other failure is accepted, and neither is a second one.
   */
  private static LsmStore perform(
      Consumer<LsmStore> step, LsmStore store, CrashFileSystem disk, LsmOptions options) {
    try {
      step.accept(store);
      return store;
    } catch (StorageException e) {
      assertThat(e).hasStackTraceContaining("cannot write /db/MANIFEST");
      assertThat(store.stats().isWritable()).isFalse();
    }
    store.close();
    LsmStore reopened = LsmStore.open(disk.getPath("/db"), options);
    step.accept(reopened);
    return reopened;
  }

  private void fill(
      LsmStore store, Map<Integer, byte[]> model, SeededRandom random, int valueBytes) {
    boolean isAscending = random.nextBoolean();
    for (int rejections = 0; rejections < 10; ) {
      int number = isAscending ? ++keys : random.nextInt(Integer.MAX_VALUE);
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      try {
        store.put(key(number), value);
        model.put(number, value);
      } catch (StorageException full) {
        rejections++;
        nanos += Duration.ofSeconds(random.nextInt(4)).toNanos();
      }
    }
  }

  /**
   * Another program may take the rest of the space, but not that of a reserve that the store has
   * released.
   */
  private static long takenByOthers(Path directory, long reserveBytes, SeededRandom random)
      throws IOException {
    Path reserve = directory.resolve("RESERVE");
    boolean isHeld = Files.exists(reserve) && Files.size(reserve) == reserveBytes;
    return isHeld && random.nextBoolean() ? Files.getFileStore(directory).getUsableSpace() : 0;
  }

  /** Removes half of the entries from the model, and returns the calls that do so in a store. */
  private static List<Consumer<LsmStore>> deletionsOfHalf(
      NavigableMap<Integer, byte[]> model, SeededRandom random) {
    List<Integer> numbers = List.copyOf(model.keySet());
    if (random.nextBoolean()) {
      int end = numbers.get(numbers.size() / 2);
      model.headMap(end).clear();
      return List.of(store -> store.deleteRange(key(0), key(end)));
    }
    List<Consumer<LsmStore>> deletions = new ArrayList<>();
    for (int i = 0; i < numbers.size(); i += 2) {
      int number = numbers.get(i);
      model.remove(number);
      deletions.add(store -> store.delete(key(number)));
    }
    return deletions;
  }

  @Test
  void aStoreOpensThoughOtherFilesHaveFilledTheDisk() {
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options().build())) {
      store.put(key(1), new byte[400]);
    }
    capacity = used() + 4096; // Less than a log needs.
    bounded = ".*";

    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options().build())) {
      assertThat(store.get(key(1))).hasSize(400);
      store.delete(key(1));
      assertThat(store.get(key(1))).isNull();
    }
  }

  @Test
  void aDeletionThatWouldHaveToWaitDoesNotFreeTheReserve() {
    Queue<Runnable> neverRun = new ArrayDeque<>();
    WriteOptions failFast = Buffered.WRITES.with(StallPolicy.failFast());
    LsmOptions options =
        options()
            .executor(neverRun::add)
            .closeTimeout(Duration.ZERO)
            .writeOptions(failFast)
            .build();
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options)) {
      assertThat(fill(store)).isPositive();

      assertThatThrownBy(() -> store.delete(key(0))).isInstanceOf(WriteStallException.class);

      assertThat(disk.getPath("/db/RESERVE")).exists();
    }
  }
}
