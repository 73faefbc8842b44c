package io.ashlar.benchmarks.storage.btree;

import io.ashlar.benchmarks.storage.FilledStore;
import io.ashlar.benchmarks.storage.StoreBenchmark;
import io.ashlar.benchmarks.storage.adapter.TransactionalStore;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Small transactions of one thread, on 200,000 entries of 16 + 8 bytes that fit into memory. No
 * commit waits for an fsync. It reaches the operating system and so survives a kill, except in
 * MVStore, which writes in the background. The B+tree takes a checkpoint about every 400,000
 * transfers, so the measurement is long enough to include one.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 7, time = 1)
@Measurement(iterations = 8, time = 1)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class SmallTransactionBenchmark extends StoreBenchmark {
  private static final int ENTRIES = 200_000;
  private static final int BATCH = 1_000;

  @Param({"btree", "je", "lmdb", "sqlite", "xodus", "mvstore-tx"})
  public String library;

  private final SplittableRandom random = new SplittableRandom(1);
  private TransactionalStore store;

  /** The number of the queue's oldest entry. */
  private int head;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, 0, false, 64);
    store = (TransactionalStore) filled.store();
    for (int first = 0; first < ENTRIES; first += BATCH) {
      byte[][] keys =
          IntStream.range(first, first + BATCH).mapToObj(FilledStore::key).toArray(byte[][]::new);
      store.commit(keys, new byte[BATCH][Long.BYTES]);
    }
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
