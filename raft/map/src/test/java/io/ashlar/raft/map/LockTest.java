package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.wire.Fields;
import io.ashlar.raft.wire.Request;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Locks and their leases in virtual time. */
class LockTest {
  private final VirtualGroup group = new VirtualGroup();

  @Test
  void severalClientsDoNotShortenTheLease() {
    String leader = group.leader();
    FencedLock.Hold first = group.result(group.map(leader).lock("report").acquire());
    List<CompletableFuture<FencedLock.Hold>> others =
        Stream.generate(
                () -> ReplicatedMap.of(group.node(leader).client()).lock("report").acquire())
            .limit(12)
            .toList();

    group.run(40_000);

    assertThat(first.isHeld()).isTrue();
    assertThat(others).noneMatch(CompletableFuture::isDone);
  }

  /** A contended request may wait for an hour, but gets the lock within a second. */
  @Test
  void grantedRequestLeavesNoTimerBehind() {
    String leader = group.leader();
    FencedLock lock = group.map(leader).lock("report");
    FencedLock.Hold first = group.result(lock.acquire());
    CompletableFuture<FencedLock.Hold> second =
        Deadline.after(Duration.ofHours(1)).call(() -> List.of(lock.acquire())).get(0);
    group.run(500);

    first.close();
    group.result(second).close();

    assertThat(group.simulation.node(leader).executor().shutdownNow())
        .isNotEmpty()
        .noneMatch(task -> task instanceof Delayed timer && timer.getDelay(TimeUnit.MINUTES) > 10);
  }

  @Test
  void releasedLocksLeaveFewLeasesAndAHeldOneKeepsItsOwn() {
    ReplicatedMap map = group.map(group.leader());
    FencedLock first = map.lock("first", Duration.ofDays(100));
    group.result(first.acquire()).close();
    FencedLock.Hold held = group.result(map.lock("held").acquire());

    for (int seconds = 11; seconds < 60; seconds++) {
      group.result(map.lock("released", Duration.ofSeconds(seconds)).acquire()).close();
      map.lock("held", Duration.ofMinutes(seconds)).acquire().cancel(false);
    }
    group.run(1_000);

    assertThat(leaseCount()).isEqualTo(1 + 4);
    assertThat(held.isHeld()).isTrue();
    assertThat(group.result(first.acquire()).isHeld()).isTrue();
  }

  private int leaseCount() {
    Caller caller = Caller.of(group.node(group.leader()).client());
    byte[] query = MapFormat.encode(MapFormat.Query.LEASES, "", 0, 0);
    ByteInput in =
        Fields.input(group.result(caller.call(Request.Kind.QUERY, query, caller.timeLeftNanos())));
    return Fields.readAll(in, () -> LeaseStatus.read(in)).size();
  }

  /** Releases are never shed, so one for each shed request would keep a group overloaded. */
  @Test
  void requestThatHadNoEffectIsNotWithdrawn() {
    FencedLock lock = group.map("alpha").lock("report", Duration.ofMinutes(1));
    group.result(lock.acquire()).close();
    group.run(100);
    List.of("beta", "gamma").forEach(group::kill);
    group.run(3_000);
    long lastIndex = group.node("alpha").status().lastIndex();
    List<CompletableFuture<FencedLock.Hold>> requests =
        Stream.generate(lock::acquire).limit(500).toList();
    group.await(() -> requests.stream().allMatch(CompletableFuture::isCompletedExceptionally));

    group.restart("beta");
    group.result(lock.acquire());

    assertThat(group.node("alpha").status().lastIndex()).isLessThan(lastIndex + 250);
  }

  @Test
  void requestsKeepTheirOrderAcrossAnElection() {
    group.result(group.map("alpha").lock("report").acquire()).close();
    List.of("beta", "gamma").forEach(group::kill);
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      int request = i;
      group
          .map("alpha")
          .lock("report")
          .acquire()
          .thenAccept(hold -> {
            order.add(request);
            hold.close();
          });
      group.run(217);
    }

    group.restart("beta");

    group.await(() -> order.size() == 12);
    assertThat(order).isSorted();
  }

  @Test
  void holderThatIsCutOffLearnsOfTheLossBeforeAnotherOneGetsTheLock() {
    String leader = group.leader();
    List<String> followers = group.followers();
    FencedLock lock = group.map(followers.get(0)).lock("report", Duration.ofSeconds(2));
    AtomicBoolean isLost = new AtomicBoolean();
    FencedLock.Hold first =
        group
            .result(lock.acquire())
            .onLost(() -> {
              throw new IllegalStateException("harms no other listener");
            })
            .onLost(() -> isLost.set(true));
    CompletableFuture<FencedLock.Hold> cutOff = lock.acquire();
    CompletableFuture<FencedLock.Hold> next = group.map(leader).lock("report").acquire();
    group.run(5_000);

    group
        .simulation
        .network()
        .partition(List.of(followers.get(0)), List.of(leader, followers.get(1)));

    assertThat(group.result(next).token()).isGreaterThan(first.token());
    assertThat(isLost).isTrue();
    assertThat(first.isHeld()).isFalse();
    assertThatThrownBy(cutOff::join).hasCauseInstanceOf(LeaseExpiredException.class);
    assertThatThrownBy(() -> group.result(lock.acquire())).hasCauseInstanceOf(RaftException.class);
  }

  @Test
  void lockSurvivesARestartFromASnapshot() {
    FencedLock.Hold hold =
        group.result(group.map("alpha").lock("report", Duration.ofMinutes(1)).acquire());
    group.run(500);
    group.result(group.node("beta").snapshotAsync());

    group.restart("beta");
    group.result(
        group
            .node("alpha")
            .client()
            .changeAsync(MembershipChange.transferLeadership(group.leader())));
    group.run(2_000);
    group.result(
        group.node("alpha").client().changeAsync(MembershipChange.transferLeadership("beta")));

    assertThat(
            group
                .result(
                    group
                        .map("beta")
                        .transactAsync(Transaction.when(Condition.isHeld("report", hold.token()))))
                .succeeded())
        .isTrue();
  }

  @Test
  void watchContinuesAcrossAnElectionAndIdleSessionsAreReplaced() {
    String follower = group.followers().get(0);
    Watch watch = group.map(follower).watch("key", 0);
    group.put(follower, "key1", "a");
    assertThat(group.result(watch.nextAsync())).hasSize(1);
    group.run(65_000);

    group.kill(group.leader());
    group.leader();
    group.put(follower, "key2", "b");

    assertThat(group.result(watch.nextAsync()))
        .extracting(event -> event.entry().key())
        .containsExactly("key2");
  }
}
