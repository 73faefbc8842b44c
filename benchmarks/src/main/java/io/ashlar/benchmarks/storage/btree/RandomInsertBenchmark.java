package io.ashlar.benchmarks.storage.btree;

import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Inserts entries of 16 + 1,000 bytes with random keys into a store that is much larger than its
 * 256 MiB of memory. A commit has 100 entries, and does not wait for an fsync. Checkpoints run
 * during the measurement. LMDB has no limit on its memory.
 *
 * <p>Every library inserts the same number of entries, so that a faster one does not end up with a
 * larger store. SQLite uses an ordinary table with an index, as its manual advises for such rows.
 * It therefore appends the values, and inserts only the keys at random. {@code two-trees} is the
 * same layout in Ashlar.
 *
 * <p>After a power loss, Ashlar and {@code sqlite-normal} have lost only their latest commits.
 * {@code sqlite-rowid} and LMDB never fsync here, so a power loss can corrupt them.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 1)
@Measurement(iterations = 2)
@Fork(
    value = 1,
    jvmArgs = {
      "-Xms1g",
      "-Xmx1g",
      MeasuredStore.OPEN_NIO,
      MeasuredStore.EXPORT_CHANNELS,
      MeasuredStore.NATIVE_ACCESS
    })
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class RandomInsertBenchmark {
  private static final int INSERTS = 100_000;
  private static final int ENTRIES_PER_COMMIT = 100;
  private static final int FILLING_PASSES = 4;

  @Param({"btree", "two-trees", "sqlite-normal", "sqlite-rowid", "lmdb"})
  public String library;

  @Param("1000000")
  public int entries;

  private final SplittableRandom random = new SplittableRandom(1);
  private final byte[][] values = new byte[ENTRIES_PER_COMMIT][MeasuredStore.LARGE_VALUE_BYTES];
  private TemporaryFolder folder;
  private MeasuredStore store;

  /**
   * One sorted load would leave all pages full, so that every insert splits one. Several ascending
   * passes of random keys leave them partly full, as random inserts do, but take far less time.
   */
  @Setup
  public void fill() throws Exception {
    folder = new TemporaryFolder();
    store = MeasuredStore.open(library, folder.path(), false, 256L << 20);
    for (byte[] value : values) {
      random.nextBytes(value);
    }
    for (int pass = 0; pass < FILLING_PASSES; pass++) {
      long[] sorted = random.longs(entries / FILLING_PASSES, 0, Long.MAX_VALUE).sorted().toArray();
      insertAll(sorted);
    }
  }

  @TearDown
  public void delete() throws IOException {
    store.close();
    folder.close();
  }

  @Benchmark
  @OperationsPerInvocation(INSERTS)
  public void insert() throws Exception {
    insertAll(random.longs(INSERTS, 0, Long.MAX_VALUE).toArray());
  }

  private void insertAll(long[] positions) throws Exception {
    for (int first = 0; first < positions.length; first += ENTRIES_PER_COMMIT) {
      byte[][] keys = new byte[Math.min(ENTRIES_PER_COMMIT, positions.length - first)][];
      for (int i = 0; i < keys.length; i++) {
        keys[i] =
            ByteBuffer.allocate(MeasuredStore.KEY_BYTES)
                .putLong(positions[first + i])
                .putLong(random.nextLong())
                .array();
      }
      store.commit(keys, values);
    }
  }
}
