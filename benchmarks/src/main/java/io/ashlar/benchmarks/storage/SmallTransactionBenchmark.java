package io.ashlar.benchmarks.storage;

import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Small transactions of one thread, on 200,000 entries of 16 + 8 bytes that fit into memory. No
 * commit waits for an fsync. It reaches the operating system and so survives a kill, except in
 * MVStore, which writes in the background. The B+tree takes a checkpoint about every 400,000
 * transfers, so the measurement is long enough to include one.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 7, time = 1)
@Measurement(iterations = 8, time = 1)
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
public class SmallTransactionBenchmark {
  private static final int ENTRIES = 200_000;
  private static final int BATCH = 1_000;

  @Param({"btree", "je", "lmdb", "sqlite", "xodus", "mvstore-tx"})
  public String library;

  private final SplittableRandom random = new SplittableRandom(1);
  private TemporaryFolder folder;
  private TransactionalStore store;

  /** The number of the queue's oldest entry. */
  private int head;

  @Setup
  public void fill() throws Exception {
    folder = new TemporaryFolder();
    store = (TransactionalStore) MeasuredStore.open(library, folder.path(), false, 64L << 20);
    for (int first = 0; first < ENTRIES; first += BATCH) {
      byte[][] keys =
          IntStream.range(first, first + BATCH).mapToObj(FilledStore::key).toArray(byte[][]::new);
      store.commit(keys, new byte[BATCH][Long.BYTES]);
    }
  }

  @TearDown
  public void delete() throws IOException {
    store.close();
    folder.close();
  }

  /** One commit, which reads and writes two random accounts. */
  @Benchmark
  public void transfer() throws Exception {
    int from = random.nextInt(ENTRIES);
    int to = (from + random.nextInt(1, ENTRIES)) % ENTRIES;
    store.transfer(FilledStore.key(from), FilledStore.key(to), 1);
  }

  /** Two commits: one appends an entry, and the other reads and deletes the oldest one. */
  @Benchmark
  public byte[] queue() throws Exception {
    store.commit(
        new byte[][] {FilledStore.key(head + ENTRIES)}, new byte[][] {new byte[Long.BYTES]});
    return store.take(FilledStore.key(head++));
  }
}
