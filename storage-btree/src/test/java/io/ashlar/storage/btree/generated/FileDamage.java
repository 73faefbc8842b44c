package io.ashlar.storage.btree.generated;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Damages a file of a store. Every way to read it must then give the right result or a {@link
 * CorruptionException}.
 */
final class FileDamage {
  enum Kind {
    FLIPPED_PAGES,
    MISPLACED_PAGES,
    STALE_PAGES,
    TRUNCATED_DATA_FILE,
    LOST_DATA_FILE,
    OLDER_DATA_FILE,
    LOST_LOG,
    FLIPPED_COMMIT
  }

  private static final int META_BYTES = 8_192;

  private final BTreeOptions options;
  private final SeededRandom random;
  private final Kind kind;
  private Map<Integer, String> content;
  private byte[] olderPages;

  FileDamage(BTreeOptions options, SeededRandom random, Kind kind) {
    this.options = options;
    this.random = random;
    this.kind = kind;
  }

  /** Returns whether the damage was reported. */
  boolean run(Path directory) {
    try {
      Path damaged = fill(directory);
      destroy(damaged);
      boolean isReported = fails(() -> read(damaged));
      if (kind == Kind.FLIPPED_PAGES || kind == Kind.MISPLACED_PAGES || kind == Kind.STALE_PAGES) {
        repair(damaged);
      }
      return isReported;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path fill(Path directory) throws IOException {
    try (BTreeStore store = BTreeStore.open(directory, options)) {
      Stores.put(store, 0, 40, "first".repeat(random.nextInt(1, 9)));
      store.checkpoint();
      olderPages = Files.readAllBytes(directory.resolve("pages"));
      Stores.put(store, 20, 60, "second");
      Stores.put(store, 5, 6, "large".repeat(200));
      store.checkpoint();
      for (String value : List.of("in the log", "last")) {
        store.useTransaction(tx -> {
          tx.setDurability(Durability.SYNC);
          Stores.tree(tx).put(value.length(), value);
        });
      }
      content = Stores.content(store);
      boolean isKilled = kind == Kind.FLIPPED_COMMIT || random.nextBoolean();
      CrashFileSystem disk = (CrashFileSystem) directory.getFileSystem();
      return isKilled
          ? disk.crash(CrashPolicy.PROCESS_KILL, random).getPath(directory.toString())
          : directory;
    }
  }

  private void destroy(Path directory) throws IOException {
    Path pages = directory.resolve("pages");
    byte[] bytes = Files.readAllBytes(pages);
    switch (kind) {
      case FLIPPED_PAGES, MISPLACED_PAGES, STALE_PAGES -> {
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
          damagePage(bytes);
        }
        Files.write(pages, bytes);
      }
      case TRUNCATED_DATA_FILE ->
          Files.write(pages, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
      case LOST_DATA_FILE -> Files.delete(pages);
      case OLDER_DATA_FILE -> Files.write(pages, olderPages);
      case LOST_LOG -> deleteLog(directory);
      case FLIPPED_COMMIT -> {
        for (Path file : logFiles(directory)) {
          Files.writeString(
              file,
              Files.readString(file, ISO_8859_1).replace("in the log", "in the fog"),
              ISO_8859_1);
        }
      }
    }
  }

  private void damagePage(byte[] bytes) {
    int length = options.pageBytes();
    int at = anyPage(bytes);
    switch (kind) {
      case FLIPPED_PAGES -> bytes[at + random.nextInt(length)] ^= (byte) (1 << random.nextInt(8));
      case MISPLACED_PAGES -> System.arraycopy(bytes, anyPage(bytes), bytes, at, length);
      default -> System.arraycopy(Arrays.copyOf(olderPages, bytes.length), at, bytes, at, length);
    }
  }

  private int anyPage(byte[] bytes) {
    return META_BYTES
        + options.pageBytes() * random.nextInt((bytes.length - META_BYTES) / options.pageBytes());
  }

  private static void deleteLog(Path directory) throws IOException {
    for (Path file : logFiles(directory)) {
      Files.delete(file);
    }
  }

  private static List<Path> logFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("log"))) {
      return files.sorted().toList();
    }
  }

  private enum Access {
    GET_EACH_KEY,
    BACK_UP,
    COMPACT,
    COUNT,
    VERIFY
  }

  /** No way to read may give a corrupt page a new checksum, or leave it in the cache. */
  private void read(Path directory) {
    try (BTreeStore store = BTreeStore.open(directory, options)) {
      boolean hasFailed = false;
      for (int left = 4; left > 0; left--) {
        switch (Choices.sample(random, Access.class)) {
          case GET_EACH_KEY -> {
            for (Map.Entry<Integer, String> entry : content.entrySet()) {
              hasFailed |=
                  fails(() ->
                      assertThat(
                              store.<String, RuntimeException>read(
                                  view -> Stores.reader(view).get(entry.getKey())))
                          .isEqualTo(entry.getValue()));
            }
          }
          case BACK_UP ->
              fails(() -> {
                Path backup = CrashFileSystem.create().getPath("/backup");
                store.backup(backup);
                try (BTreeStore copy = BTreeStore.open(backup, options)) {
                  verify(copy);
                }
              });
          case COMPACT -> fails(store::compact);
          case COUNT ->
              fails(() ->
                  assertThat(store.<Long, RuntimeException>read(view -> Stores.reader(view).size()))
                      .isEqualTo(content.size()));
          case VERIFY -> hasFailed |= fails(() -> verify(store));
        }
      }
      store.verify();
      assertThat(hasFailed).as("verify() has missed %s", kind).isFalse();
      verify(store);
    }
  }

  private void verify(BTreeStore store) {
    assertThat(Stores.content(store)).as("after %s", kind).isEqualTo(content);
  }

  private void repair(Path damaged) {
    Path target = CrashFileSystem.create().getPath("/repaired");
    List<String> losses = BTreeStore.repair(damaged, target);
    try (BTreeStore store = BTreeStore.open(target, options)) {
      assertThat(content.entrySet().containsAll(Stores.content(store).entrySet())).isTrue();
      if (losses.isEmpty()) {
        verify(store);
      }
    }
  }

  private static boolean fails(Runnable action) {
    try {
      action.run();
      return false;
    } catch (CorruptionException e) {
      return true;
    } catch (StorageException e) {
      assertThat(e).hasMessageContaining("were released"); // The data file is older than its log.
      return true;
    }
  }
}
