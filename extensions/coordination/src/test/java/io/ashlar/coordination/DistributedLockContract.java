package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.LONG;
import static io.ashlar.coordination.Clients.SHORT;
import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.coordination.Clients.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.coordination.DistributedLock.Hold;
import io.ashlar.raft.FencedResource;
import io.ashlar.raft.StaleTokenException;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of a lock on every backend. */
@Timeout(180)
@ExtendWith(ChildOutputOnFailure.class)
abstract class DistributedLockContract {
  @RegisterExtension final Clients clients;

  DistributedLockContract(Backend backend) {
    clients = new Clients(backend);
  }

  private static void awaitWaiter(Coordinator locks) {
    eventually().until(() -> locks.describe().contains("waits for the lock report"));
  }

  @Test
  void excludesOthersUntilItIsReleased() {
    DistributedLock mine = clients.coordinator().lock("report");
    Coordinator other = clients.coordinator();

    Hold hold = mine.acquire();
    assertThat(other.lock("report").tryAcquire()).isEmpty();
    assertThat(other.lock("report").tryAcquire(Duration.ofMillis(50))).isEmpty();
    assertThat(other.lock("invoice").tryAcquire()).isPresent();
    assertThat(hold.isHeld()).isTrue();

    hold.close();
    assertThat(hold.isHeld()).isFalse();
    assertThat(other.lock("report").tryAcquire()).isPresent();
    hold.close();
    assertThat(mine.tryAcquire()).isEmpty();
  }

  @Test
  void contendingThreadsNeverOverlapAndTheirTokensIncrease() {
    List<DistributedLock> locks =
        List.of(clients.coordinator().lock("report"), clients.coordinator().lock("report"));
    AtomicInteger inside = new AtomicInteger();
    List<Long> tokens = new CopyOnWriteArrayList<>();

    IntStream.range(0, 4)
        .mapToObj(thread ->
            inThread(() -> {
              DistributedLock lock = locks.get(thread % 2);
              for (int i = 0; i < 10; i++) {
                try (Hold hold = lock.acquire()) {
                  assertThat(inside.incrementAndGet()).isEqualTo(1);
                  tokens.add(hold.token());
                  Thread.yield();
                  inside.decrementAndGet();
                }
              }
              return true;
            }))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(tokens).hasSize(40).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void namesWithSpecialCharactersAreDistinctLocks() {
    Coordinator locks = clients.coordinator();

    for (String name : List.of("a", "a/b", "a%2Fb", "a~2Fb", "..", "a b?c#*", "订单:7", "A")) {
      assertThat(locks.lock(name).tryAcquire()).as(name).isPresent();
      assertThat(locks.lock(name).tryAcquire()).as(name).isEmpty();
    }
  }

  @Test
  void threadThatWouldWaitForItselfFailsAndAnotherThreadMayRelease() {
    DistributedLock lock = clients.coordinator().lock("report");
    Hold hold = lock.acquire();

    assertThatThrownBy(lock::acquire)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("not reentrant");
    inThread(
            () -> {
              hold.close();
              return true;
            })
        .join();
    lock.acquire().close();
  }

  private static void waitFor(DistributedLock lock, boolean isLimited) {
    (isLimited ? lock.tryAcquire(LONG).orElseThrow() : lock.acquire()).close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interruptedWaiterLeavesNothingBehindAndAnInterruptedHolderReleases(boolean isLimited) {
    Hold hold = clients.coordinator().lock("report").acquire();
    Coordinator other = clients.coordinator();
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    CompletableFuture<Boolean> flag =
        inThread(() -> {
          thread.complete(Thread.currentThread());
          assertThatThrownBy(() -> waitFor(other.lock("report"), isLimited))
              .isInstanceOf(CallAbandonedException.class);
          return Thread.interrupted();
        });
    awaitWaiter(other);
    assertThat(other.lock("report").tryAcquire(Duration.ofMillis(100))).isEmpty();

    thread.join().interrupt();
    assertThat(flag.join()).isTrue();
    Thread.currentThread().interrupt();
    hold.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(clients.coordinator().lock("report").tryAcquire(LONG.dividedBy(2))).isPresent();
  }

  @Test
  @Tag("long")
  void deadlineEndsTheWaitWhileTheBackendIsDown() {
    Cable cable = clients.cable();
    Coordinator slow = clients.coordinator(cable.port(), clients.options);
    slow.lock("report").acquire().close();
    cable.cut();

    // The timeouts of the clients exceed that of this test.
    assertThatThrownBy(
            () -> Deadline.after(Duration.ofMillis(100)).call(slow.lock("report")::acquire))
        .isInstanceOfAny(
            DeadlineExceededException.class,
            CallAbandonedException.class,
            BackendUnavailableException.class);
    assertThatThrownBy(() ->
            Deadline.after(Duration.ofMillis(100))
                .call(() -> slow.lock("report").tryAcquire(Clients.LONG)))
        .as("an outage must not look like another holder")
        .isInstanceOfAny(DeadlineExceededException.class, BackendUnavailableException.class);
    cable.heal();
  }

  @Test
  void waitEndsAtTheDeadline() {
    clients.coordinator().lock("report").acquire();
    DistributedLock lock = clients.coordinator().lock("report");

    assertThatThrownBy(() -> Deadline.after(Duration.ofMillis(100)).call(lock::acquire))
        .isInstanceOfAny(DeadlineExceededException.class, CallAbandonedException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingNotifiesHoldersAndEndsWaiters(boolean isLimited) {
    Coordinator locks = clients.coordinator();
    Coordinator other = clients.coordinator();
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    Hold hold = locks.lock("invoice").acquire().onLost(() -> lost.complete(true));
    other.lock("report").acquire();
    CompletableFuture<Boolean> flag =
        inThread(() -> {
          assertThatThrownBy(() -> waitFor(locks.lock("report"), isLimited))
              .isInstanceOf(IllegalStateException.class)
              .hasMessageContaining("is closed");
          return Thread.interrupted();
        });
    awaitWaiter(locks);

    locks.close();

    assertThat(flag.join()).isFalse();
    assertThat(lost.join()).isTrue();
    assertThat(hold.isHeld()).isFalse();
    assertThat(other.lock("invoice").tryAcquire()).isPresent();
  }

  @Test
  @Tag("long")
  void renewalKeepsTheLockBeyondItsTimeToLive() {
    DistributedLock lock =
        clients
            .coordinator(clients.backend.port(), clients.options.withTimeToLive(SHORT))
            .lock("report");
    DistributedLock other = clients.coordinator().lock("report");

    // A stall of this JVM loses the lock correctly, so one undisturbed attempt suffices.
    eventually()
        .ignoreException(BackendUnavailableException.class)
        .until(() -> {
          try (Hold hold = lock.acquire()) {
            Optional<Hold> taken = other.tryAcquire(SHORT.multipliedBy(5).dividedBy(2));
            taken.ifPresent(Hold::close);
            return taken.isEmpty() && hold.isHeld();
          }
        });
  }

  @Test
  @Tag("long")
  void holderWithoutAConnectionGivesUpBeforeTheLockIsGrantedAgain() {
    Cable cable = clients.cable();
    Coordinator cutOff =
        clients.coordinator(cable.port(), clients.options.withTimeToLive(SHORT).withTimeout(SHORT));
    DistributedLock lock = cutOff.lock("report");
    Hold hold =
        eventually()
            .ignoreException(BackendUnavailableException.class)
            .until(lock::acquire, any -> true);
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    hold.onLost(() -> lost.complete(true));
    DistributedLock other = clients.coordinator().lock("report");

    cable.cut();
    Hold next = other.acquire();

    assertThat(hold.isHeld()).isFalse();
    assertThat(lost.join()).isTrue();
    assertThatThrownBy(lock::acquire)
        .isInstanceOf(BackendUnavailableException.class)
        .hasMessageContaining("report");
    cable.heal();
    eventually()
        .ignoreException(BackendUnavailableException.class)
        .until(() -> cutOff.lock("invoice").tryAcquire(SHORT).isPresent());
    assertThat(clients.coordinator().lock("report").tryAcquire())
        .as("the late release has no effect")
        .isEmpty();
    assertThat(next.isHeld()).isTrue();
  }

  @Test
  @Tag("long")
  @DisabledOnOs(OS.WINDOWS)
  void suspendedHolderWritesUnlessItIsFenced() throws Exception {
    List<String> unfenced = new ArrayList<>();
    List<String> accepted = new ArrayList<>();
    FencedResource<List<String>> fenced = FencedResource.of(accepted);
    DistributedLock lock = clients.coordinator().lock("report");
    try (ChildJvm former =
        ChildJvm.builder(LockHolder.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(
                clients.backend.name(), Integer.toString(clients.backend.port()), clients.name)
            .timeLimit(LONG)
            .start()) {
      former.awaitAcknowledged(1);

      former.suspend();
      Hold hold = lock.acquire();
      unfenced.add("successor");
      fenced.use(hold.token(), writes -> writes.add("successor"));
      former.resume();
      former.send("write");
      List<String> lines = former.awaitAcknowledged(4);
      unfenced.add("former");

      assertThat(unfenced).containsExactly("successor", "former");
      long stale = Long.parseLong(lines.get(1));
      assertThatThrownBy(() -> fenced.use(stale, writes -> writes.add("former")))
          .isInstanceOf(StaleTokenException.class);
      assertThat(accepted).containsExactly("successor");
      assertThat(lines.get(2)).isEqualTo("lost=true held=false");
      assertThat(lock.tryAcquire())
          .as("the former holder has not released the successor's lock")
          .isEmpty();
    }
  }

  @Test
  @Tag("long")
  void lostMessageNeverMakesAFreeLockLookTakenAndLeavesNothingBehind() {
    Coordinator other = clients.coordinator();

    clients.withEachMessageLost((locks, name) -> {
      try (Hold hold = locks.lock(name).tryAcquire().orElseThrow()) {
        assertThat(other.lock(name).tryAcquire()).isEmpty();
        assertThat(hold.isHeld()).isTrue();
      } catch (BackendUnavailableException unknown) {
        assertThat(unknown).hasMessageContaining(name);
      }
      other.lock(name).tryAcquire(LONG.dividedBy(2)).orElseThrow().close();
    });
  }

  @Test
  @Tag("long")
  void lostMessageNeverGrantsATakenLock() {
    Hold hold = clients.coordinator().lock("report").acquire();

    clients.withEachMessageLost((locks, name) -> {
      try {
        assertThat(locks.lock("report").tryAcquire()).isEmpty();
      } catch (BackendUnavailableException unknown) {
        assertThat(unknown).hasMessageContaining("report");
      }
    });

    assertThat(hold.isHeld()).isTrue();
  }

  /**
   * One after another, the callers would need 200 seconds, which exceeds the limit of this test.
   */
  @Test
  @Tag("long")
  void callersFailTogetherInAnOutage() {
    Cable cable = clients.cable();
    DistributedLock lock =
        clients.coordinator(cable.port(), clients.options.withTimeout(SHORT)).lock("report");
    cable.cut();
    long begin = System.nanoTime();

    var callers =
        Stream.generate(() -> inThread(() -> catchThrowable(lock::acquire))).limit(200).toList();

    assertThat(callers)
        .map(CompletableFuture::join)
        .hasOnlyElementsOfType(BackendUnavailableException.class);
    System.out.printf(
        "%s: 200 callers failed after %.1f timeouts%n",
        clients.backend, (System.nanoTime() - begin) / (double) SHORT.toNanos());
    cable.heal();
  }

  /** Each backend calls this with a lease that leaves its client enough time to reconnect. */
  void assertLockSurvivesASilentConnection(Duration timeToLive) {
    Cable cable = clients.cable();
    DistributedLock lock =
        clients
            .coordinator(
                cable.port(), clients.options.withTimeToLive(timeToLive).withTimeout(timeToLive))
            .lock("report");
    DistributedLock other = clients.coordinator().lock("report");

    // A stall of this JVM loses the lock correctly, so one undisturbed attempt suffices.
    eventually()
        .ignoreException(BackendUnavailableException.class)
        .until(() -> {
          try (Hold hold = lock.acquire()) {
            cable.silence();
            other.tryAcquire(timeToLive).ifPresent(Hold::close);
            return hold.isHeld();
          }
        });
  }
}
