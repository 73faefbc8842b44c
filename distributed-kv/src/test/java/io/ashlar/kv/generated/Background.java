package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.topology.Model;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A situation that lasts throughout an {@link Episode}. Each episode draws some of them, which
 * finds the mistakes that show only when two situations coincide.
 */
enum Background {
  /** One node receives all messages later than the others. */
  LAGGING_REPLICA {
    @Override
    void begin(Stage stage) {
      stage.laggard = stage.any(stage.nodes.members());
      stage.processes().forEach(process -> stage.delay(process, stage.laggard, 1));
    }
  },

  /** Values expire and tombstones are purged, so that shards are sealed and their floors rise. */
  EXPIRING_VALUES {
    @Override
    void begin(Stage stage) {
      int valueBytes = stage.ledger.valueBytes;
      stage.ledger.valueBytes = 5;
      for (int seconds = 1; seconds <= 8; seconds *= 2) {
        stage.ledger.timeToLive = Duration.ofSeconds(seconds);
        List<Key> keys = stage.ledger.newKeys(Model.values().length);
        stage.write(CLIENT, keys, Change.PUT);
        stage.write(CLIENT, List.of(stage.any(keys)), Change.DELETE);
      }
      stage.ledger.timeToLive = null;
      stage.ledger.valueBytes = valueBytes;
      stage.run(stage.random.nextInt(5_000));
    }
  },

  /**
   * A node replaces a member, and serves, but copies so slowly that the move stays open. It has
   * only what calls send to it, so anti-entropy cannot hide a call that has skipped it.
   */
  MOVE {
    @Override
    void begin(Stage stage) {
      writeTwoPages(stage);
      Host receiver = stage.hostOf(stage.nextNode());
      ClusterChange change =
          ClusterChange.replace(
              stage.any(stage.nodes.members()), SimulatedNodes.member(receiver.name()));
      stage.nodes.request(CLIENT, change.withPlacement(receiver.zone(), receiver.weight()));
      stage.runUntil("the move has begun", () -> stage.nodes.topology().isMoving());
      Consumer<KvNodeBuilder> usual = stage.nodeOptions;
      stage.nodeOptions = usual.andThen(node -> node.repairBytesPerSecond(1 << 10));
      stage.startNextNode();
      stage.nodes.await("the receiver serves", stage.nodes::areHealthy);
      stage.nodeOptions = usual;
      stage.nodes.slowReceiver = receiver.name();
      stage.run(1_500);
    }

    /** The first page of this partition uses up the receiver's repair rate for minutes. */
    private static void writeTwoPages(Stage stage) {
      BucketOptions options = stage.nodes.bucketOptions.withStorage(stage.storage);
      stage.administer(
          CLIENT,
          store -> {
            Bucket<byte[], byte[]> ballast =
                store.bucket("ballast", byte[].class, byte[].class, options);
            IntStream.range(0, 256)
                .mapToObj(number -> new byte[] {(byte) number})
                .filter(key -> KeyLayout.partition(KeyLayout.of(0, stage.partitions, key)) == 0)
                .limit(2)
                .forEach(key -> ballast.put(key, new byte[Entries.PAGE_BYTES * 2 / 3]));
          });
    }
  };

  /** Begins the situation in a cluster that has just formed. */
  abstract void begin(Stage stage);
}
