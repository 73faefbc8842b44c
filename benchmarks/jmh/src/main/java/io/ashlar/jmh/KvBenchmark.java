package io.ashlar.jmh;

import static java.util.Objects.requireNonNull;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.Consistency;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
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
 * Reads and writes in a cluster whose nodes keep their data in memory and communicate over loopback
 * connections.
 *
 * <p>All nodes share the processors of one machine, and there is no network delay. Use the results
 * to compare the consistency modes, not to size a cluster.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 15, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(
    value = 2,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup method.
public class KvBenchmark {
  private static final int ENTRIES = 1_000;

  @Param({"LINEARIZABLE", "LAST_WRITE_WINS"})
  public Consistency consistency;

  /** Each key has three replicas, however many members there are. */
  @Param("3")
  public int members;

  private final byte[] value = new byte[100];
  private List<KvNode> nodes;
  private Bucket<Integer, byte[]> bucket;

  @Setup
  public void startCluster() {
    List<String> names = IntStream.range(0, members).mapToObj(i -> "node" + i).toList();
    String[] addresses =
        names.stream().map(name -> name + "=localhost:" + FreePorts.next()).toArray(String[]::new);
    nodes =
        names.stream().map(name -> KvNode.builder(Cluster.of(name, addresses)).build()).toList();
    bucket =
        nodes
            .get(0)
            .bucket(
                "entries",
                Integer.class,
                byte[].class,
                BucketOptions.ofDefaults().withConsistency(consistency));
    for (int key = 0; key < ENTRIES; key++) {
      bucket.put(key, value);
    }
  }

  @Benchmark
  public byte[] get() {
    return requireNonNull(bucket.get(ThreadLocalRandom.current().nextInt(ENTRIES)));
  }

  @Benchmark
  public void put() {
    bucket.put(ThreadLocalRandom.current().nextInt(ENTRIES), value);
  }

  @TearDown
  public void stopCluster() {
    nodes.forEach(KvNode::close);
  }
}
