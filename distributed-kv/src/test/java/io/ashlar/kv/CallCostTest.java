package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts what reaches a client, whose cluster has the default number of partitions. */
class CallCostTest {
  private static final int LARGE = 100_000;
  private static final AtomicLong ARRIVALS = new AtomicLong();
  private static final AtomicLong BYTES = new AtomicLong();

  private static LocalCluster cluster;
  private static Transport transport;
  private static KvClient client;

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(node -> node.partitions(256), "ada", "bob");
    cluster.startAll();
    transport = new CountingTransport(TcpTransport.ofDefaults());
    client =
        cluster.add(
            KvClient.builder(Cluster.ofClient(cluster.members.values().toArray(String[]::new)))
                .timeout(LocalCluster.PATIENCE)
                .transport(transport)
                .build());
  }

  @AfterAll
  static void stop() {
    cluster.close();
    transport.close();
  }

  private static Bucket<Integer, byte[]> filled(String name, int keys, int valueBytes) {
    Bucket<Integer, byte[]> bucket = client.bucket(name, Integer.class, byte[].class);
    Map<Integer, byte[]> entries = new HashMap<>();
    IntStream.range(0, keys).forEach(key -> entries.put(key, new byte[valueBytes]));
    bucket.putAll(entries);
    return bucket;
  }

  private static long growthOf(AtomicLong counter, Runnable call) {
    long before = counter.get();
    call.run();
    return counter.get() - before;
  }

  /** One round trip for each partition would be at least 256 arrivals. */
  @Test
  void scanOfTenKeysTakesFewRoundTrips() {
    Bucket<Integer, byte[]> bucket = filled("ten", 10, 100);

    long fewest =
        IntStream.range(0, 10)
            .mapToLong(i -> growthOf(ARRIVALS, () -> assertThat(bucket.entries()).hasSize(10)))
            .min()
            .orElseThrow();

    assertThat(fewest).isLessThan(128);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "300, 10", "3000, 100", "100, 5000", "20, 300000"})
  void scanReturnsEachKeyOnceAndTransfersLittleThatItDiscards(int keys, int valueBytes) {
    Bucket<Integer, byte[]> bucket = filled("scan-" + keys, keys, valueBytes);

    long bytes =
        growthOf(
            BYTES,
            () -> {
              List<Integer> found = bucket.entries().stream().map(Map.Entry::getKey).toList();
              assertThat(found.stream().sorted().toList())
                  .isEqualTo(IntStream.range(0, keys).boxed().toList());
            });

    assertThat(bytes).as("from two replicas").isLessThan(6L * keys * (valueBytes + 20) + 50_000);
  }

  @Test
  void scanKeepsItsSmallPagesWhereasEntriesReadsAhead() {
    Bucket<Integer, byte[]> bucket = filled("paged", 3_000, 10);

    long scanned =
        growthOf(BYTES, () -> assertThat(bucket.scan("").entries()).hasSizeBetween(256, 600));
    long iterated =
        growthOf(BYTES, () -> assertThat(bucket.entries().iterator().next()).isNotNull());

    assertThat(iterated).isGreaterThan(3 * scanned);
  }

  /** The tombstones of the cleared keys have over 250 KB on each replica. */
  @Test
  void scanAfterClearTransfersNoTombstones() {
    Bucket<Integer, byte[]> bucket = filled("refilled", 20_000, 1);
    bucket.clear();
    IntStream.range(0, 10).forEach(key -> bucket.put(key, new byte[1]));

    long bytes = growthOf(BYTES, () -> assertThat(bucket.entries()).hasSize(10));

    assertThat(bytes).isLessThan(50_000);
  }

  @Test
  void containsKeyTransfersNoValue() {
    Bucket<Integer, byte[]> plain = filled("present", 1, LARGE);
    ConditionalBucket<Integer, byte[]> conditional =
        client.conditionalBucket("conditional", Integer.class, byte[].class);
    conditional.put(0, new byte[LARGE]);
    SiblingBucket<Integer, byte[]> siblings =
        client.siblingBucket("siblings", Integer.class, byte[].class);
    siblings.put(0, new byte[LARGE], siblings.emptyContext(0));

    long bytes =
        growthOf(
            BYTES,
            () -> {
              assertThat(plain.containsKey(0)).isTrue();
              assertThat(plain.containsKey(1)).isFalse();
              assertThat(conditional.containsKey(0)).isTrue();
              assertThat(siblings.containsKey(0)).isTrue();
            });

    assertThat(bytes).isLessThan(LARGE / 2);
  }

  @Test
  void expiresAtTransfersNoValue() {
    Bucket<Integer, byte[]> bucket = filled("expiry", 1, LARGE);
    bucket.put(1, new byte[LARGE], Duration.ofDays(2));

    long bytes =
        growthOf(
            BYTES,
            () -> {
              assertThat(bucket.expiresAt(0)).isEmpty();
              assertThat(bucket.expiresAt(1).orElseThrow())
                  .isCloseTo(Instant.now().plus(Duration.ofDays(2)), within(1, ChronoUnit.HOURS));
            });

    assertThat(bytes).isLessThan(LARGE / 2);
  }

  @Test
  void sizeTransfersNoValuesWhileSomeExpire() {
    Bucket<Integer, byte[]> bucket = filled("expiring", 200, LARGE / 10);
    for (int key = 200; key < 400; key++) {
      bucket.put(key, new byte[LARGE / 10], Duration.ofMillis(1));
    }

    eventually(() -> assertThat(bucket.containsKey(399)).isFalse());

    assertThat(growthOf(BYTES, () -> assertThat(bucket.size()).isEqualTo(200))).isLessThan(LARGE);
  }

  @Test
  void clearTransfersNoValues() {
    Bucket<Integer, byte[]> bucket = filled("cleared", 20, LARGE);

    assertThat(growthOf(BYTES, bucket::clear)).isLessThan(LARGE);
    assertThat(bucket.size()).isZero();
  }

  private record CountingTransport(Transport tcp) implements Transport {
    @Override
    public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
      return tcp.connect(address, connection -> new CountingHandler(handlers.create(connection)));
    }

    @Override
    public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
      return tcp.listen(address, handlers);
    }

    @Override
    public ScheduledExecutorService executor() {
      return tcp.executor();
    }

    @Override
    public boolean isTransportThread() {
      return tcp.isTransportThread();
    }

    @Override
    public void close() {
      tcp.close();
    }
  }

  private record CountingHandler(ConnectionHandler handler) implements ConnectionHandler {
    @Override
    public void onRead(ByteBuffer bytes) {
      ARRIVALS.incrementAndGet();
      BYTES.addAndGet(bytes.remaining());
      handler.onRead(bytes);
    }

    @Override
    public void onOpen() {
      handler.onOpen();
    }

    @Override
    public void onReadComplete() {
      handler.onReadComplete();
    }

    @Override
    public void onWritable() {
      handler.onWritable();
    }

    @Override
    public void onClosed(IOException cause) {
      handler.onClosed(cause);
    }
  }
}
