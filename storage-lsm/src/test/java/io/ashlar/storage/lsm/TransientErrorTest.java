package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Writes resume after a shortage of file descriptors or memory. */
class TransientErrorTest extends InMemoryStoreFixture {
  /** No file can be opened for a while, which begins at each file that is opened. */
  @Test
  void writesResumeAfterRunningOutOfFileDescriptors() {
    int rejected = 0;
    int begin = 0;
    boolean reached = true;
    for (; reached; begin++) {
      Path store = disk.getPath("/" + begin);
      Shortage shortage = new Shortage(begin, begin + 3);
      rejected += writeDuring(shortage, store);
      reached = shortage.opened >= begin;
    }

    System.out.println(begin + " shortages of descriptors, " + rejected + " writes rejected");
    assertThat(begin).isGreaterThan(20);
  }

  private int writeDuring(Shortage shortage, Path path) {
    LsmOptions options = options().memTableBytes(4096).build();
    Set<Integer> written = new HashSet<>();
    int rejected = 0;
    try (LsmStore store = LsmStore.open(path, options)) {
      disk.inject(FileFault.tooManyOpenFiles(), shortage::strikes);
      for (int i = 0; i < 200; i++) {
        nanos += Duration.ofSeconds(1).toNanos();
        try {
          WriteBatch batch = new WriteBatch().put(key(i), new byte[100]);
          store.write(batch, i % 20 == 0 ? WriteOptions.sync() : Buffered.WRITES);
          written.add(i);
        } catch (StorageException e) {
          rejected++;
        }
      }
      disk.clearFaults();
      nanos += Duration.ofMinutes(2).toNanos();

      store.write(new WriteBatch().put(key(1000), VALUE), WriteOptions.sync());
      store.compact();

      assertThat(store.stats().isWritable()).isTrue();
      assertThat(store.stats().corruption()).isEmpty();
      assertThat(written).allSatisfy(i -> assertThat(store.get(key(i))).hasSize(100));
    }
    return rejected;
  }

  /** Counts the files that are opened, and rejects some of them. */
  private static final class Shortage {
    private static final Set<OperationKind> OPENING =
        EnumSet.of(OperationKind.OPEN, OperationKind.CREATE, OperationKind.LIST);

    private final int from;
    private final int to;
    private int opened;

    Shortage(int from, int to) {
      this.from = from;
      this.to = to;
    }

    boolean strikes(FileOperation operation) {
      if (!OPENING.contains(operation.kind())) {
        return false;
      }
      opened++;
      return opened > from && opened <= to;
    }
  }

  @Test
  void aCompactionThatRanOutOfMemoryIsRetried() {
    boolean[] isShort = {false};
    SeededRandom ids = SeededRandom.of(1);
    LsmOptions options =
        options()
            .random(() -> { // Called for each new table.
              if (isShort[0]) {
                throw new OutOfMemoryError("Java heap space");
              }
              return ids.nextLong();
            })
            .build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(key(1), VALUE);
      store.flush();
      isShort[0] = true;

      assertThatThrownBy(store::compact)
          .isInstanceOf(StorageException.class)
          .hasMessage("cannot compact: needs more memory");

      isShort[0] = false;
      store.put(key(2), VALUE);
      store.compact();
      assertThat(store.get(key(1))).isEqualTo(VALUE);
    }
  }

  /** At each read of a table in turn. */
  @Test
  void writesResumeAfterRunningOutOfMemory() {
    int[] readsLeft = {0};
    disk.onOperation(operation -> {
      if (operation.kind() == OperationKind.READ && --readsLeft[0] == 0) {
        throw new OutOfMemoryError("Java heap space");
      }
    });
    int reads = 0;
    for (boolean reached = true; reached; reads++) {
      try (LsmStore store = LsmStore.open(disk.getPath("/" + reads), options().build())) {
        readsLeft[0] = reads + 1;
        for (int i = 0; i < 3; i++) {
          store.put(key(i), VALUE);
          attempt(store::flush);
        }
        attempt(store::compact);
        reached = readsLeft[0] <= 0;
        readsLeft[0] = 0;

        store.put(key(3), VALUE);
        store.compact();

        assertThat(store.stats().isWritable()).isTrue();
        for (int i = 0; i < 4; i++) {
          assertThat(store.get(key(i))).isEqualTo(VALUE);
        }
      }
    }
    assertThat(reads).isGreaterThan(10);
  }

  private static void attempt(Runnable work) {
    try {
      work.run();
    } catch (StorageException e) {
      assertThat(e).hasRootCauseInstanceOf(OutOfMemoryError.class);
    }
  }
}
