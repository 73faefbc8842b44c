package io.ashlar.kv.node;

import static io.ashlar.kv.version.LastWriteWins.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.ReadOperation;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.version.LastWriteWins;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A read, message by message. */
class ReadRepairTest {
  private final LoneNode lone = new LoneNode();
  private final Node node = lone.node;
  private final List<String> sent = lone.sent;
  private final Keyspace space = lone.open(BucketStorage.MEMORY);
  private final byte[] key = LoneNode.key(space);

  private Operation read() {
    lone.connect(1);
    lone.connect(2);
    sent.clear();
    Operation read = new ReadOperation(node.coordinator, space, key, 2);
    node.coordinator.begin(read, 1_000);
    return read;
  }

  /** Otherwise the next read could ask the two replicas without the value. */
  @Test
  void readWaitsUntilAQuorumHasTheNewestValue() {
    Operation read = read();
    int other = sent.get(0).equals("fetch to 1") ? 1 : 2;
    assertThat(sent).containsExactly("fetch to " + other);

    byte[] newest = LastWriteWins.value(5, 1, new byte[] {7}, NEVER);
    node.fetched(other, read.number, false, newest);
    assertThat(sent).endsWith("store to 0");
    assertThat(read.result).isNotDone();

    node.stored(0, read.number, 0);
    assertThat(read.result).isCompletedWithValue(newest);
  }

  /** A value that a reader has seen must not vanish with the power. */
  @Test
  void ownCellCountsOnlyOnceItIsWritten() {
    node.replica.attach(new SlowDisk(), 2);
    Keyspace onDisk = node.open(new BucketSpec("synced", false, BucketStorage.SYNC, 3, 2));
    lone.connect(1);
    lone.connect(2);

    Operation read = new ReadOperation(node.coordinator, onDisk, LoneNode.key(onDisk), 1);
    node.coordinator.begin(read, 1_000);

    assertThat(read.result).isNotDone();
    assertThat(sent).endsWith("fetch to 0");

    node.fetched(0, read.number, true, null);
    assertThat(read.result).isCompleted();
  }

  @Test
  void readsOfOneTurnAskTheSameReplica() {
    read();

    for (int i = 0; i < 100; i++) {
      beginRead(i);
    }

    assertThat(sent).hasSize(101).containsOnly(sent.get(0));
  }

  @Test
  void readsOfDifferentTurnsAreSpreadOverTheReplicas() {
    read();

    for (int i = 0; i < 100; i++) {
      node.coordinator.endTurn();
      beginRead(i);
    }

    assertThat(sent).containsOnly("fetch to 1", "fetch to 2");
  }

  private void beginRead(int keyNumber) {
    byte[] other = LoneNode.key(space, keyNumber);
    node.coordinator.begin(new ReadOperation(node.coordinator, space, other, 2), 1_000);
  }

  @Test
  void replicaThatRejectsIsReplacedAndAskedAgainLater() {
    Operation read = read();
    int first = sent.get(0).equals("fetch to 1") ? 1 : 2;
    node.rejected(first, read.number, Rejection.COPYING);
    assertThat(sent).endsWith("fetch to " + (3 - first));

    node.rejected(3 - first, read.number, Rejection.COPYING);
    sent.clear();
    read.hurry();

    assertThat(sent).hasSize(1).doesNotContain("fetch to 0");
  }

  /** The read waited for three seconds, although the replica was back immediately. */
  @Test
  void repairThatIsLostWithItsConnectionIsRepeated() {
    node.store(0, 1, key, LastWriteWins.value(5, 1, new byte[] {7}, NEVER));
    Operation read = read();
    int other = sent.get(0).equals("fetch to 1") ? 1 : 2;
    node.disconnected(3 - other);
    node.fetched(other, read.number, false, null);
    assertThat(sent).endsWith("store to " + other);

    node.disconnected(other);
    sent.clear();
    node.connected(other, false);
    assertThat(sent).endsWith("fetch to " + other);

    node.fetched(other, read.number, false, null);
    assertThat(sent).endsWith("store to " + other);
    node.stored(other, read.number, 0);
    assertThat(read.result).isCompleted();
  }

  /** The message only advised to wait for more nodes. */
  @Test
  void failureNamesTheReasonOfTheLastRejection() {
    Operation read = read();
    node.rejected(1, read.number, Rejection.OTHER_BUCKET);

    assertThat(read.expired()).hasMessageContaining("b defines the bucket differently");
  }

  @Test
  void slowCallIsFoundBehindThousandsOfOthers() {
    Operation slow = read();
    for (int i = 0; i < 10_000; i++) {
      Operation fast = new ReadOperation(node.coordinator, space, key, 2);
      node.coordinator.begin(fast, 1_000);
      node.fetched(1, fast.number, true, null);
    }

    node.coordinator.close();

    assertThat(slow.result).isCompletedExceptionally();
  }

  @Test
  void equalReplicasNeedNoRepair() {
    Operation read = read();
    node.fetched(sent.get(0).equals("fetch to 1") ? 1 : 2, read.number, true, null);

    assertThat(read.result).isCompletedWithValue(null);
    assertThat(sent).noneMatch(message -> message.startsWith("store"));
  }
}
