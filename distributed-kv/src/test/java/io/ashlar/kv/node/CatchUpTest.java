package io.ashlar.kv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.version.LastWriteWins;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node copies from the others, message by message. */
class CatchUpTest {
  private final LoneNode lone = new LoneNode();
  private final Node node = lone.node;
  private final SlowDisk disk = new SlowDisk();

  @Test
  void restartedNodeIsReadyOnceAnotherNodeHasSentItsTime() {
    node.catchUp.kept(true, true);

    node.connected(1, true);
    assertThat(node.isReady()).as("a write would be rejected now").isFalse();

    node.beat(1, 0, true);
    assertThat(node.isReady()).isTrue();
  }

  private static byte[] cell(long timestamp) {
    return LastWriteWins.value(timestamp, 1, new byte[] {7}, LastWriteWins.NEVER);
  }

  /**
   * Disks reject writes while compactions are behind, which is usual while a node copies much. The
   * rejected cells were taken for copied, and reads missed acknowledged writes.
   */
  @Test
  void nodeReadsWhenItsDiskHasWhatItCopied() {
    node.replica.attach(disk, 1);
    byte[] key = LoneNode.key(lone.open(BucketStorage.OS_BUFFERED));
    int partition = KeyLayout.partition(key);
    Page page = new Page(List.of(new Page.Entry(key, cell(5))), Page.END);
    lone.connect(1, partition);
    lone.connect(2);

    node.page(1, partition, page);
    disk.end(Rejection.OVERLOADED);
    assertThat(node.catchUp.isReadable()).isFalse();

    lone.sent.clear();
    node.beat();
    assertThat(lone.sent).contains("scan to 1");
    node.page(1, partition, page);
    assertThat(node.catchUp.isReadable()).isFalse();
    disk.end(null);
    assertThat(node.catchUp.isReadable()).isTrue();
  }

  /** The write was forgotten, because the partition had been copied before it. */
  @Test
  void writeThatIsRejectedWhileTheNodeCopiesIsCopiedAfterwards() {
    node.replica.attach(disk, 1);
    byte[] key = LoneNode.key(lone.open(BucketStorage.OS_BUFFERED));
    int partition = KeyLayout.partition(key);
    lone.connect(1, partition);
    node.store(1, 8, key, cell(5));
    disk.end(Rejection.OVERLOADED);
    for (int beat = 0; beat < 100; beat++) {
      node.beat();
    }
    assertThat(lone.sent).containsOnlyOnce("compare to 1");

    node.page(1, partition, new Page(List.of(), Page.END));
    lone.sent.clear();
    node.beat();

    assertThat(lone.sent).contains("compare to 1");
  }

  /**
   * The node answered that there was no newer version, although it had lost one. A write was
   * reported as successful, and the lost version replaced it as soon as the node had copied it.
   */
  @Test
  void nodeWithoutItsDataCannotTellWhetherThereIsANewerVersion() {
    byte[] key = LoneNode.key(lone.open(BucketStorage.MEMORY));
    lone.connect(1);
    node.store(1, 8, key, cell(5));
    assertThat(lone.newer).isEqualTo(Messages.UNKNOWN);

    lone.connect(2);
    node.store(1, 9, key, cell(4));

    assertThat(lone.newer).isEqualTo(5);
  }

  /** Otherwise, no write would succeed while another replica is down. */
  @Test
  void nodeWithoutItsDataKnowsThatNewTimestampsAreGreaterThanLostOnes() {
    byte[] key = LoneNode.key(lone.open(BucketStorage.MEMORY));
    node.store(0, 8, key, cell(5));
    assertThat(lone.newer).isEqualTo(Messages.UNKNOWN);

    lone.now = Instant.ofEpochSecond(2);
    lone.elapsed = Duration.ofSeconds(2);
    node.store(0, 9, key, cell(HybridLogicalClock.timestamp(lone.now.toEpochMilli(), 0)));

    assertThat(lone.newer).isZero();
  }

  /** The node started with a slow clock. After the correction, each timestamp seemed to be new. */
  @Test
  void correctedClockDoesNotEndTheWaitForLostVersions() {
    byte[] key = LoneNode.key(lone.open(BucketStorage.MEMORY));
    lone.now = Instant.ofEpochSecond(3_600);
    byte[] early = cell(HybridLogicalClock.timestamp(lone.now.toEpochMilli(), 0));
    node.store(0, 8, key, early);
    assertThat(lone.newer).isEqualTo(Messages.UNKNOWN);

    lone.now = lone.now.plusSeconds(2);
    lone.elapsed = Duration.ofSeconds(2);
    node.store(0, 9, key, early);

    assertThat(lone.newer).as("answer to a delayed write").isEqualTo(Messages.UNKNOWN);
  }

  /**
   * A restarted node numbers its calls from the beginning. It took the responses to calls of its
   * last incarnation for those to new ones, and reported writes as successful that did not exist.
   */
  @Test
  void responsesToThePreviousIncarnationOfANodeAreNotSent() {
    node.replica.attach(disk, 1);
    byte[] key = LoneNode.key(lone.open(BucketStorage.OS_BUFFERED));
    lone.connect(1);
    lone.connect(2);
    node.store(1, 8, key, cell(5));
    disk.end(null);
    assertThat(lone.sent).contains("stored to 1");

    node.store(1, 9, key, cell(6));
    node.write(2, 9, new WriteRequest(key, new byte[] {8}, null, Long.MAX_VALUE, 2));
    for (int other = 1; other < 3; other++) {
      node.disconnected(other);
      lone.connect(other);
    }
    lone.sent.clear();
    disk.end(null);
    node.stored(0, 1, 0);
    node.stored(1, 1, 0);

    assertThat(lone.sent).isEmpty();
  }

  /** Everything was copied again four times a second, as long as two nodes had other options. */
  @Test
  void cellsOfAnUnknownBucketAreNotMissed() {
    lone.open(BucketStorage.MEMORY);
    lone.connect(1, 0);
    byte[] foreign = KeyLayout.withoutPartition(1, new byte[] {1});
    node.page(1, 0, new Page(List.of(new Page.Entry(foreign, cell(5))), Page.END));
    lone.sent.clear();

    for (int beat = 0; beat < 100; beat++) {
      node.beat();
    }

    assertThat(lone.sent).contains("beat to 1").doesNotContain("compare to 1");
  }

  /** Others relied on its data, although it had lost everything and had not heard of it yet. */
  @Test
  void nodeThatKnowsNoBucketIsNotComplete() {
    assertThat(node.catchUp.isReadable()).isFalse();

    lone.connect(1);
    lone.connect(2);

    assertThat(node.catchUp.isReadable()).isTrue();
  }
}
