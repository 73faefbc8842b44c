package io.ashlar.kv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownWriteOutcomeException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.version.LastWriteWins;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A write, message by message. */
class WriteOperationTest {
  private final LoneNode lone = new LoneNode();
  private final Node node = lone.node;

  private Operation write() {
    return write(2);
  }

  private Operation write(int quorum) {
    Keyspace space = lone.open(BucketStorage.MEMORY);
    lone.connect(1);
    lone.connect(2);
    WriteRequest request =
        new WriteRequest(LoneNode.key(space), new byte[] {1}, null, Long.MAX_VALUE, quorum);
    Operation write = node.coordinator.writing(space, request);
    node.coordinator.begin(write, 1_000);
    return write;
  }

  private static Throwable failure(Operation operation) {
    return operation.result.handle((nothing, thrown) -> thrown).getNow(null);
  }

  private static void assertThatOnlyOneReplicaHas(Operation write) {
    assertThat(failure(write))
        .isInstanceOf(UnknownWriteOutcomeException.class)
        .hasMessageContaining("1 of 2 required replicas")
        .hasMessageContaining("c cannot write to its disk now");
  }

  /** It was called uncertain, so callers read the key before they tried again. */
  @Test
  void writeThatAllDisksRejectHasNoEffect() {
    Operation write = write();
    for (int replica = 0; replica < 3; replica++) {
      node.rejected(replica, write.number, Rejection.OVERLOADED);
    }

    assertThat(failure(write))
        .isInstanceOf(OverloadedException.class)
        .hasMessageContaining("nothing was written");
  }

  @Test
  void writeThatOneDiskHasTakenIsUncertain() {
    Operation write = write();
    node.stored(0, write.number, 0);
    node.rejected(1, write.number, Rejection.OVERLOADED);
    node.rejected(2, write.number, Rejection.OVERLOADED);

    assertThatOnlyOneReplicaHas(write);
  }

  /** If the acknowledgement came last, the caller waited for the timeout. */
  @Test
  void writeFailsWithTheLastResponseEvenIfThatIsAnAcknowledgement() {
    Operation write = write();
    node.rejected(1, write.number, Rejection.OVERLOADED);
    node.rejected(2, write.number, Rejection.OVERLOADED);
    node.stored(0, write.number, 0);

    assertThatOnlyOneReplicaHas(write);
  }

  /**
   * An earlier write with a greater timestamp was on b, which has lost its data, and on c, which
   * does not answer. This write was reported as successful, and the earlier one replaced it when b
   * had copied it.
   */
  @Test
  void laterWriteWinsAlthoughAReplicaHasLostTheEarlierOne() {
    Operation write = write();
    node.stored(0, write.number, 0);
    node.stored(1, write.number, Messages.UNKNOWN);
    assertThat(write.result).isNotDone();

    write.hurry();
    assertThat(lone.sent).endsWith("fetch to 1");
    node.rejected(1, write.number, Rejection.COPYING);
    assertThat(write.result).isNotDone();

    lone.sent.clear();
    byte[] earlier = LastWriteWins.value(5, 2, new byte[] {7}, LastWriteWins.NEVER);
    node.fetched(1, write.number, false, earlier);
    assertThat(lone.sent).containsExactlyInAnyOrder("store to 0", "store to 1", "store to 2");
    assertThat(node.coordinator.clock.latest()).isGreaterThan(5);

    node.stored(0, write.number, 0);
    node.stored(1, write.number, 0);
    assertThat(write.result).isCompleted();
  }

  /** The write may still succeed when b has copied its data, so it does not fail earlier. */
  @Test
  void failureNamesTheReplicaThatIsCopying() {
    Operation write = write();
    node.stored(0, write.number, 0);
    node.stored(1, write.number, Messages.UNKNOWN);
    node.rejected(2, write.number, Rejection.OVERLOADED);
    node.rejected(1, write.number, Rejection.COPYING);
    assertThat(write.result).isNotDone();

    assertThat(write.expired())
        .isInstanceOf(UnknownWriteOutcomeException.class)
        .hasMessageContaining("1 of 2 required replicas")
        .hasMessageContaining("b is copying data that it has missed");
  }

  /** Such writes can be lost anyway, and are chosen because they do not wait. */
  @Test
  void writeOfAMinorityDoesNotWaitForReplicasThatKnowNewerVersions() {
    Operation write = write(1);
    node.stored(1, write.number, Messages.UNKNOWN);

    assertThat(write.result).isCompleted();
  }

  /**
   * A node that was alone with a wrong clock can leave such a version. The next writer of the key
   * adopted its timestamp, and the other replicas rejected all further writes of that node.
   */
  @Test
  void versionFromTheFutureDoesNotMoveTheClock() {
    Operation write = write();
    node.stored(0, write.number, 0);
    node.stored(1, write.number, HybridLogicalClock.timestamp(Duration.ofHours(1).toMillis(), 0));

    assertThat(failure(write))
        .isInstanceOf(UnknownWriteOutcomeException.class)
        .hasMessageContaining("check the clocks");
    assertThat(HybridLogicalClock.millis(node.coordinator.clock.latest())).isZero();
  }

  /** The repeated write had a timestamp from the future, which the other replicas never took. */
  @Test
  void writeIsNotRepeatedAfterTheClockHasJumped() {
    Operation write = write();
    lone.now = lone.now.plus(Duration.ofHours(1));
    node.stored(0, write.number, 0);
    node.stored(1, write.number, 5);

    assertThat(HybridLogicalClock.millis(node.coordinator.clock.latest())).isZero();
    assertThat(failure(write)).isInstanceOf(UnknownWriteOutcomeException.class);
  }

  /** The node wrote with a wrong clock, because no other node had contradicted it yet. */
  @Test
  void replicaCountsOnlyAfterItHasSentItsTime() {
    Keyspace space = lone.open(BucketStorage.MEMORY);
    lone.now = lone.now.plus(Duration.ofHours(1));
    node.connected(1, true);
    WriteRequest request =
        new WriteRequest(LoneNode.key(space), new byte[] {1}, null, Long.MAX_VALUE, 2);
    Operation write = node.coordinator.writing(space, request);

    node.coordinator.begin(write, 1_000);

    assertThat(node.coordinator.clock.latest()).isZero();
    assertThat(failure(write)).isInstanceOf(NotEnoughReplicasException.class);
  }
}
