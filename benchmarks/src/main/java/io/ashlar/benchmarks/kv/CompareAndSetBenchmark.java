package io.ashlar.benchmarks.kv;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/**
 * Threads of one client increment counters in values of 100 bytes. An operation reads a counter and
 * replaces it by compare-and-set, and repeats both until it succeeds.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Threads(8)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class CompareAndSetBenchmark extends ClusterBenchmark {
  @Param({"ashlar", "hazelcast", "raft"})
  public String library;

  @Param({"1000", "1"})
  public int keys;

  private final LongAdder increments = new LongAdder();
  private ReplicatedStore.Registers registers;

  @Setup
  public void startAndFill() {
    registers = ReplicatedStore.of(library).connectToRegisters(startNodes(library, 3));
    for (int key = 0; key < keys; key++) {
      registers.put(key, valueOf(0));
    }
  }

  @Benchmark
  public void increment() {
    long key = ThreadLocalRandom.current().nextLong(keys);
    byte[] old;
    do {
      old = read(key);
    } while (!registers.compareAndSet(key, old, valueOf(ByteBuffer.wrap(old).getLong() + 1)));
    increments.increment();
  }

  private byte[] read(long key) {
    return Objects.requireNonNull(registers.get(key));
  }

  private static byte[] valueOf(long counter) {
    return ByteBuffer.allocate(100).putLong(counter).array();
  }

  /** Checks that every increment was applied once. */
  @TearDown
  public void stop() throws IOException {
    long sum = LongStream.range(0, keys).map(key -> ByteBuffer.wrap(read(key)).getLong()).sum();
    registers.close();
    stopNodes();
    if (sum != increments.sum()) {
      throw new IllegalStateException(sum + " of " + increments + " increments were applied");
    }
  }
}
