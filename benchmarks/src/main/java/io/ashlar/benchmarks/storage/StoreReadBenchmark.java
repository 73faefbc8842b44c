package io.ashlar.benchmarks.storage;

import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Reads of random keys within one read transaction. The default memory holds a million entries.
 * With less memory, the files are still in the operating system's page cache. Each thread has a
 * store of its own.
 */
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class StoreReadBenchmark extends StoreBenchmark {
  @Param({"btree", "lsm", "je", "lmdb", "rocksdb", "sqlite", "xodus", "mvstore"})
  public String library;

  @Param("100000")
  public int entries;

  @Param("256")
  public int memoryMiB;

  private MeasuredStore.Reader reader;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, entries, false, memoryMiB);
    reader = filled.reader();
    for (int number = 0; number < entries; number += 10) {
      reader.get(FilledStore.key(number)); // Fills the cache.
    }
  }

  @Override
  public void delete() throws IOException {
    reader.close();
    super.delete();
  }

  @Benchmark
  public byte[] get() throws Exception {
    return reader.get(FilledStore.key(filled.randomEntry()));
  }

  /** A seek and ten entries. An LSM tree must search every level, and a B+tree only one path. */
  @Benchmark
  public byte[] shortScan() throws Exception {
    return reader.scan(filled.randomStart(10), 10);
  }
}
