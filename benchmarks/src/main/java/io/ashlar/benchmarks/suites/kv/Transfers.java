package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvMetrics;
import io.ashlar.kv.KvNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Three nodes on disk in this JVM, and the bytes by which they compare and copy their data. The
 * bytes are those of the meter {@code ashlar.kv.antientropy.bytes}: all requests and responses,
 * without about 30 bytes of framing each.
 */
final class Transfers implements AutoCloseable {
  static final int ENTRY_BYTES = 116;

  private static final int KEY_BYTES = 16;
  private static final int BATCH = 10_000;

  final List<KvNode> nodes = new ArrayList<>();
  final Bucket<byte[], byte[]> bucket;

  private final TemporaryFolder folder = TemporaryFolder.create();
  private final List<Integer> ports = new ArrayList<>(LocalCluster.freePorts());
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final SplittableRandom random = new SplittableRandom(49);

  Transfers(int keys) {
    for (int index = 0; index < ports.size(); index++) {
      nodes.add(start(index));
    }
    AshlarStore.Node first =
        AshlarStore.Node.of(nodes.get(0), "entries", AshlarStore.LAST_WRITE_WINS);
    first.awaitAll();
    bucket = first.bucket();
    for (int from = 0; from < keys; from += BATCH) {
      IdentityHashMap<byte[], byte[]> batch = new IdentityHashMap<>();
      for (int number = from; number < Math.min(keys, from + BATCH); number++) {
        batch.put(key(number), value());
      }
      bucket.withQuorums(3, 3).putAll(batch);
    }
  }

  static byte[] key(long number) {
    return ByteBuffer.allocate(KEY_BYTES)
        .putLong(number * 0x9e3779b97f4a7c15L)
        .putLong(number)
        .array();
  }

  byte[] value() {
    byte[] value = new byte[ENTRY_BYTES - KEY_BYTES];
    random.nextBytes(value);
    return value;
  }

  KvNode start(int index) {
    KvNode node =
        KvNode.builder(
                AshlarStore.cluster(index, ports)
                    .withDirectory(folder.path().resolve("node-" + index)))
            .build();
    new KvMetrics(node).bindTo(registry);
    return node;
  }

  /** Starts a further node, and returns it as {@code name=host:port}. */
  String startAnother() {
    ports.add(LocalCluster.freePorts().get(0));
    nodes.add(start(ports.size() - 1));
    return AshlarStore.members(ports)[ports.size() - 1];
  }

  /** Returns the bytes of all running nodes since their start. */
  double bytes() {
    return registry.find("ashlar.kv.antientropy.bytes").functionCounters().stream()
        .mapToDouble(FunctionCounter::count)
        .sum();
  }

  @Override
  public void close() {
    nodes.forEach(KvNode::close);
    folder.close();
  }
}
