package io.ashlar.benchmarks.storage;

import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Param;

/**
 * Random values that take 200 MB together. The stores have 32 MiB of memory, so most reads go to
 * the operating system's page cache. No store waits for an fsync.
 */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public abstract class LargeValueBenchmark extends StoreBenchmark {
  private static final int DATA_BYTES = 200_000_000;

  @Param("100000")
  public int valueBytes;

  /** The value that was written last. */
  protected byte[] value;

  private final SplittableRandom random = new SplittableRandom(1);

  /** Opens and fills the store. The setup method of a subclass calls this. */
  protected final void fill(String library) throws Exception {
    filled = new FilledStore(library, 0, false, 32);
    value = new byte[valueBytes];
    for (int number = 0; number < DATA_BYTES / valueBytes; number++) {
      random.nextBytes(value);
      filled.store().commit(new byte[][] {FilledStore.key(number)}, new byte[][] {value});
    }
    filled.store().settle();
  }

  /** Returns the key of a random value. */
  protected final byte[] randomKey() {
    return FilledStore.key(random.nextInt(DATA_BYTES / valueBytes));
  }
}
