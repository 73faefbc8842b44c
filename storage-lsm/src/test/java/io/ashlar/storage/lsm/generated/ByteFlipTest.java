package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Each byte of each file of a small store is changed, one at a time. The store then reads as it
 * did, or says that it is corrupted; it never gives a wrong result.
 */
@Tag("generated")
class ByteFlipTest {
  /** Every how many bytes one is changed; 1 for all of them. */
  private static final int STEP = Tier.select(20, 5, 1);

  private static final List<byte[]> KEYS =
      IntStream.range(0, 60).mapToObj(i -> new byte[] {(byte) (i * 7)}).toList();

  private static final List<Use> READS =
      List.of(Use.SCAN_FORWARD, Use.SCAN_BACKWARD, Use.GET, Use.GET_ALL);

  private enum Use {
    SCAN_FORWARD,
    SCAN_BACKWARD,
    GET,
    GET_ALL,
    COMPACT
  }

  @Seeds(1)
  void neverReturnsAWrongResult(SeededRandom random) throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    List<String> expected = fill(disk, random);
    int flips = 0;
    int noticed = 0;
    for (Path file : files(disk.getPath("/db"))) {
      for (long at = random.nextInt(STEP);
          at < Files.size(file);
          at += 1 + random.nextInt(2 * STEP - 1)) {
        CrashFileSystem corrupted = disk.crash(CrashPolicy.PROCESS_KILL, random);
        flip(
            corrupted.getPath(file.toString()),
            at,
            random.nextBoolean() ? 1 << random.nextInt(8) : 1 + random.nextInt(255));
        flips++;
        try {
          noticed += isNoticed(corrupted.getPath(file.toString()), expected, random) ? 1 : 0;
        } catch (RuntimeException | AssertionError e) {
          throw new AssertionError("byte " + at + " of " + file, e);
        }
      }
    }
    System.out.println("byte flips: " + flips + ", of which noticed: " + noticed);
    assertThat(noticed).isGreaterThan(flips / 50); // Most of a log that is not full is zeros.
  }

  /**
   * One way to read must not hide another, nor leave it a corrupt block in the cache or in a new
   * table.
   */
  private static boolean isNoticed(Path file, List<String> expected, SeededRandom random) {
    boolean isReadOnly = random.nextBoolean();
    LsmStore store;
    try {
      store = LsmStore.open(file.getParent(), options(random).readOnly(isReadOnly).build());
    } catch (StorageException e) {
      return true;
    }
    try (store) {
      boolean isNoticed = fails(store::verify);
      assertThat(isNoticed || !isReadOnly || !file.toString().endsWith(".sst"))
          .as("verify fails")
          .isTrue();
      for (int left = 4; left > 0; left--) {
        List<Use> uses = isReadOnly ? READS : List.of(Use.values());
        Use use = uses.get(random.nextInt(uses.size()));
        ReadOptions reading = ReadOptions.ofDefaults().fillCache(random.nextBoolean());
        switch (use) {
          case SCAN_FORWARD, SCAN_BACKWARD ->
              fails(() ->
                  assertThat(scan(store, reading, use == Use.SCAN_FORWARD)).isEqualTo(expected));
          case GET -> KEYS.forEach(key -> fails(() -> verify(key, store.get(key), expected)));
          case GET_ALL ->
              IntStream.range(0, KEYS.size() / 4)
                  .forEach(i ->
                      fails(() -> {
                        List<byte[]> keys = KEYS.subList(4 * i, 4 * i + 4);
                        List<byte[]> values = store.getAll(keys);
                        IntStream.range(0, 4)
                            .forEach(j -> verify(keys.get(j), values.get(j), expected));
                      }));
          case COMPACT -> fails(store::compact);
        }
      }
      return isNoticed;
    }
  }

  private static boolean fails(Runnable action) {
    try {
      action.run();
      return false;
    } catch (StorageException e) {
      return true;
    }
  }

  private static void verify(byte[] key, byte[] value, List<String> expected) {
    String name = Arrays.toString(key);
    if (value == null
        ? expected.stream().anyMatch(entry -> entry.startsWith(name))
        : !expected.contains(name + Arrays.toString(value))) {
      throw new AssertionError("key " + name + " has the value " + Arrays.toString(value));
    }
  }

  private static LsmOptionsBuilder options(SeededRandom random) {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(4096)
        .blockBytes(256)
        .executor(Runnable::run)
        .random(random);
  }

  /** Writes so that there are tables of two levels, a deletion of a range, and a log. */
  private static List<String> fill(CrashFileSystem disk, SeededRandom random) {
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(random).build())) {
      for (int i = 0; i < 60; i++) {
        byte[] value = new byte[30];
        random.nextBytes(value);
        Arrays.fill(value, 0, i < 20 ? 25 : 0, (byte) i); // Some blocks are compressed.
        store.put(new byte[] {(byte) (i * 7)}, value);
        if (i == 40) {
          store.compact();
        } else if (i == 50) {
          store.deleteRange(new byte[] {20}, new byte[] {40});
          store.flush();
        }
      }
    }
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(random).build())) {
      store.put(new byte[] {1}, new byte[] {2});
      store.put(KEYS.get(1), new byte[] {4});
      return scan(store, ReadOptions.ofDefaults(), true);
    }
  }

  private static List<String> scan(LsmStore store, ReadOptions reading, boolean isForward) {
    List<String> found = new ArrayList<>();
    try (LsmIterator iterator = store.iterator(reading)) {
      Runnable start = isForward ? iterator::seekToFirst : iterator::seekToLast;
      Runnable move = isForward ? iterator::next : iterator::prev;
      for (start.run(); iterator.isValid(); move.run()) {
        found.add(
            isForward ? found.size() : 0,
            Arrays.toString(iterator.key()) + Arrays.toString(iterator.value()));
      }
    }
    return found;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> !file.endsWith("LOCK")).toList();
    }
  }

  private static void flip(Path file, long at, int mask) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, at);
      one.put(0, (byte) (one.get(0) ^ mask)).rewind();
      channel.write(one, at);
    }
  }
}
