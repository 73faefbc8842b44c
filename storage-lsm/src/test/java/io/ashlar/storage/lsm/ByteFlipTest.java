package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageException;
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
import java.util.stream.Stream;

/**
 * Each byte of each file of a small store is changed, one at a time. The store then reads as it
 * did, or says that it is corrupted; it never gives a wrong result.
 */
class ByteFlipTest {
  /** Every how many bytes one is changed; 1 for all of them. */
  private static final int STEP =
      Integer.getInteger("ashlar.lsm.flips.step", Tier.select(20, 5, 1));

  @Seeds(1)
  void neverReturnsAWrongResult(SeededRandom random) throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    List<String> expected = fill(disk, random);
    int flips = 0;
    int noticed = 0;
    for (Path file : files(disk.getPath("/db"))) {
      for (long at = random.nextInt(STEP); at < Files.size(file); at += STEP) {
        CrashFileSystem corrupted = disk.crash(CrashPolicy.PROCESS_KILL, random);
        flip(corrupted.getPath(file.toString()), at, 1 + random.nextInt(255));
        flips++;
        try (LsmStore store =
            LsmStore.open(corrupted.getPath("/db"), options(random).readOnly(true).build())) {
          assertThat(read(store)).as("byte %s of %s", at, file).isEqualTo(expected);
        } catch (StorageException e) {
          noticed++;
        }
      }
    }
    System.out.println("byte flips: " + flips + ", of which noticed: " + noticed);
    assertThat(noticed).isGreaterThan(flips / 50); // Most of a log that is not full is zeros.
  }

  private static LsmOptionsBuilder options(SeededRandom random) {
    return LsmOptions.builder()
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
        store.put(new byte[] {(byte) (i * 7)}, value);
        if (i == 40) {
          store.compactMajor();
        } else if (i == 50) {
          store.deleteRange(new byte[] {20}, new byte[] {40});
          store.flush();
        }
      }
    }
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(random).build())) {
      store.put(new byte[] {1}, new byte[] {2});
      store.put(new byte[] {3}, new byte[] {4});
      return read(store);
    }
  }

  private static List<String> read(LsmStore store) {
    List<String> found = new ArrayList<>();
    try (LsmIterator iterator = store.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        found.add(Arrays.toString(iterator.key()) + Arrays.toString(iterator.value()));
        assertThat(store.get(iterator.key())).isEqualTo(iterator.value());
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
