package io.ashlar.benchmarks.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.benchmarks.storage.FilledStore;
import io.ashlar.benchmarks.storage.adapter.MeasuredStore;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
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
 * One thread commits without fsync, while another runs reports that scan a tenth of the entries.
 * With snapshots (MVCC), neither waits for the other. Behind a read-write lock, a commit waits for
 * the end of a report.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class MvccBenchmark {
  @Param({"btree", "locked"})
  public String library;

  @Param("100000")
  public int entries;

  private FilledStore store;

  @Setup
  public void fill() throws Exception {
    store = new FilledStore(library, entries, false, 256);
  }

  @TearDown
  public void delete() throws IOException {
    store.close();
  }

  /** The thread that is not measured. It repeats its work until the iteration ends. */
  @State(Scope.Benchmark)
  public static class OtherThread {
    private volatile boolean stopped;
    private @Nullable FutureTask<Boolean> loop;

    void keepRunning(Callable<?> work) {
      if (loop == null) {
        stopped = false;
        loop =
            new FutureTask<>(() -> {
              while (!stopped) {
                work.call();
              }
              return true;
            });
        new Thread(loop, "other-thread").start();
      }
    }

    @TearDown(Level.Iteration)
    public void stop() throws Exception {
      stopped = true;
      requireNonNull(loop).get();
      loop = null;
    }
  }

  @Benchmark
  public int commits(OtherThread other) throws Exception {
    other.keepRunning(this::report);
    return commit();
  }

  @Benchmark
  public byte[] reports(OtherThread other) throws Exception {
    other.keepRunning(this::commit);
    return report();
  }

  private int commit() throws Exception {
    int number = store.randomEntry();
    store.commit(number);
    return number;
  }

  private byte[] report() throws Exception {
    try (MeasuredStore.Reader reader = store.reader()) {
      return reader.scan(store.randomStart(entries / 10), entries / 10);
    }
  }
}
