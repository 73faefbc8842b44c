package io.ashlar.kv;

import io.ashlar.kv.clock.HybridLogicalClock;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The first of three nodes as a state machine: the test is its network. */
final class LoneNode {
  /** The messages that the node has sent, for example {@code fetch to 1}. */
  final List<String> sent = new ArrayList<>();

  /** The newer version of the last answer to {@link Messages#store}. */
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
    KvNodeBuilder settings =
        KvNode.builder("a")
            .member("a", "a:1")
            .member("b", "b:1")
            .member("c", "c:1")
            .clock(() -> now)
            .ticker(() -> elapsed.toNanos());
    Neighbours neighbours = new Neighbours(0, List.of("a", "b", "c"), Duration.ofSeconds(1));
    HybridLogicalClock clock = new HybridLogicalClock(settings.clock, Duration.ofSeconds(1));
    return new Node(settings, neighbours, clock, out, 1, new KvStats(), spec -> {}, () -> {});
  }

  /** Defines a bucket with three copies, of which two take part in each call. */
  Keyspace open(Storage storage) {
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
