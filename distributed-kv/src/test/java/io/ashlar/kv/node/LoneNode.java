package io.ashlar.kv.node;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.replica.Neighbours;
import io.ashlar.network.Cluster;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The first of three nodes as a state machine: the test is its network. */
final class LoneNode {
  /** The messages that the node has sent, for example {@code fetch to 1}. */
  final List<String> sent = new ArrayList<>();

  /** The newer version of the last response to {@link Messages#store}. */
  long newer;

  /** The time of day. */
  Instant now = Instant.EPOCH;

  /** The time since the start. */
  Duration elapsed = Duration.ZERO;

  final Node node = newNode();

  private Node newNode() {
    Messages out =
        (Messages)
            Proxy.newProxyInstance(
                Messages.class.getClassLoader(),
                new Class<?>[] {Messages.class},
                (proxy, method, arguments) -> {
                  sent.add(method.getName() + " to " + arguments[0]);
                  newer = method.getName().equals("stored") ? (long) arguments[2] : newer;
                  return null;
                });
    KvSettings settings =
        new KvSettings(
            Cluster.of("a", "a=a:1,b=b:1,c=c:1"),
            null,
            null,
            List.of(Host.of("a"), Host.of("b"), Host.of("c")),
            256,
            1 << 12,
            Duration.ofSeconds(3),
            Duration.ZERO,
            Duration.ofSeconds(5),
            0,
            () -> now,
            () -> elapsed.toNanos(),
            new SplittableRandom(1),
            Machine.LOCAL);
    Neighbours neighbours = new Neighbours(0, List.of("a", "b", "c"), Duration.ofSeconds(1));
    HybridLogicalClock clock = new HybridLogicalClock(settings.clock(), Duration.ofSeconds(1));
    return new Node(settings, neighbours, clock, out, 1, new KvStats(), spec -> {}, () -> {});
  }

  /** Defines a bucket with three replicas, of which two take part in each call. */
  Keyspace open(BucketStorage storage) {
    return node.open(new BucketSpec("last", false, storage, 3, 2));
  }

  /** Returns a key of a bucket. */
  static byte[] key(Keyspace space) {
    return key(space, 1);
  }

  /** Returns one of 256 keys of a bucket. */
  static byte[] key(Keyspace space, int number) {
    byte[] bytes = KeyLayout.withoutPartition(space.id, new byte[] {(byte) number});
    KeyLayout.setPartition(bytes, space.table.partition(KeyLayout.hash(bytes)));
    return bytes;
  }

  /** Connects the node with another one, whose partitions differ as given. */
  void connect(int other, int... different) {
    node.connected(other, true);
    node.beat(other, 0, true);
    node.differ(other, different);
  }
}
