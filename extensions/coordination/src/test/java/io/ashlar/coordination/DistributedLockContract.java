package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.LONG;
import static io.ashlar.coordination.Clients.SHORT;
import static io.ashlar.coordination.Clients.eventually;
import static io.ashlar.coordination.Clients.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.coordination.DistributedLock.Hold;
import io.ashlar.coordination.shedlock.ShedLockProvider;
import io.ashlar.raft.FencedResource;
import io.ashlar.raft.StaleTokenException;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.process.ChildJvm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of a lock on every backend. */
@Timeout(180)
abstract class DistributedLockContract {
  @RegisterExtension final Clients clients;

  DistributedLockContract(Backend backend) {
    clients = new Clients(backend);
  }

  private static void awaitWaiter(LockProvider locks) {
    eventually().until(() -> locks.describe().contains("waits for the lock report"));
  }

  @Test
  void excludesOthersUntilItIsReleased() {
    DistributedLock mine = clients.locks().lock("report");
    LockProvider other = clients.locks();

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
        List.of(clients.locks().lock("report"), clients.locks().lock("report"));
    AtomicInteger inside = new AtomicInteger();
    List<Long> tokens = new CopyOnWriteArrayList<>();

    IntStream.range(0, 4)
        .mapToObj(thread ->
            inThread(() -> {
              DistributedLock lock = locks.get(thread % 2);
              for (int i = 0; i < 10; i++) {
                try (Hold hold = lock.acquire()) {
                  assertThat(inside.incrementAndGet()).isEqualTo(1);
                  tokens.add(lock.hasTokens() ? hold.token() : tokens.size());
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
    LockProvider locks = clients.locks();

    for (String name : List.of("a", "a/b", "a%2Fb", "a~2Fb", "..", "a b?c#*", "订单:7", "A")) {
      assertThat(locks.lock(name).tryAcquire()).as(name).isPresent();
      assertThat(locks.lock(name).tryAcquire()).as(name).isEmpty();
    }
  }

  @Test
  void threadThatWouldWaitForItselfFailsAndAnotherThreadMayRelease() {
    DistributedLock lock = clients.locks().lock("report");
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
    Hold hold = clients.locks().lock("report").acquire();
    LockProvider other = clients.locks();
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
    assertThat(clients.locks().lock("report").tryAcquire(LONG.dividedBy(2))).isPresent();
  }

  @Test
  @Tag("ci")
  void deadlineEndsTheWaitWhileTheBackendIsDown() {
    Cable cable = clients.cable();
    LockProvider slow = clients.locks(cable.port(), clients.options);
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
    clients.locks().lock("report").acquire();
    DistributedLock lock = clients.locks().lock("report");

    assertThatThrownBy(() -> Deadline.after(Duration.ofMillis(100)).call(lock::acquire))
        .isInstanceOfAny(DeadlineExceededException.class, CallAbandonedException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingNotifiesHoldersAndEndsWaiters(boolean isLimited) {
    LockProvider locks = clients.locks();
    LockProvider other = clients.locks();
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
  @Tag("ci")
  void renewalKeepsTheLockBeyondItsTimeToLive() {
    DistributedLock lock =
        clients.locks(clients.backend.port(), clients.options.withTimeToLive(SHORT)).lock("report");
    DistributedLock other = clients.locks().lock("report");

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
  @Tag("ci")
  void holderWithoutAConnectionGivesUpBeforeTheLockIsGrantedAgain() {
    Cable cable = clients.cable();
    LockProvider cutOff =
        clients.locks(cable.port(), clients.options.withTimeToLive(SHORT).withTimeout(SHORT));
    DistributedLock lock = cutOff.lock("report");
    Hold hold =
        eventually()
            .ignoreException(BackendUnavailableException.class)
            .until(lock::acquire, any -> true);
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    hold.onLost(() -> lost.complete(true));
    DistributedLock other = clients.locks().lock("report");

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
    assertThat(clients.locks().lock("report").tryAcquire())
        .as("the late release has no effect")
        .isEmpty();
    assertThat(next.isHeld()).isTrue();
  }

  @Test
  @Tag("ci")
  @DisabledOnOs(OS.WINDOWS)
  void suspendedHolderWritesUnlessItIsFenced() throws Exception {
    List<String> unfenced = new ArrayList<>();
    List<String> accepted = new ArrayList<>();
    FencedResource<List<String>> fenced = FencedResource.of(accepted);
    DistributedLock lock = clients.locks().lock("report");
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
      if (lock.hasTokens()) {
        fenced.use(hold.token(), writes -> writes.add("successor"));
      }
      former.resume();
      former.send("write");
      List<String> lines = former.awaitAcknowledged(4);
      unfenced.add("former");

      assertThat(unfenced).containsExactly("successor", "former");
      if (lock.hasTokens()) {
        long stale = Long.parseLong(lines.get(1));
        assertThatThrownBy(() -> fenced.use(stale, writes -> writes.add("former")))
            .isInstanceOf(StaleTokenException.class);
        assertThat(accepted).containsExactly("successor");
      }
      assertThat(lines.get(2)).isEqualTo("lost=true held=false");
      assertThat(lock.tryAcquire())
          .as("the former holder has not released the successor's lock")
          .isEmpty();
    }
  }

  @Test
  @Tag("ci")
  void lostMessageNeverMakesAFreeLockLookTakenAndLeavesNothingBehind() {
    LockProvider other = clients.locks();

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
  @Tag("ci")
  void lostMessageNeverGrantsATakenLock() {
    Hold hold = clients.locks().lock("report").acquire();

    clients.withEachMessageLost((locks, name) -> {
      try {
        assertThat(locks.lock("report").tryAcquire()).isEmpty();
      } catch (BackendUnavailableException unknown) {
        assertThat(unknown).hasMessageContaining("report");
      }
    });

    assertThat(hold.isHeld()).isTrue();
  }

  @Test
  @Tag("ci")
  void reservationSurvivesEachLostMessage() {
    LockProvider other = clients.locks();

    clients.withEachMessageLost((locks, name) -> {
      Reservation reservation = locks.tryReserve(name, Instant.MAX).orElseThrow();
      assertThat(other.tryReserve(name, Instant.MAX)).isEmpty();
      assertThat(reservation.setEnd(Instant.EPOCH)).isTrue();
      assertThat(other.tryReserve(name, Instant.MAX)).isPresent();
    });
  }

  /**
   * One after another, the callers would need 200 seconds, which exceeds the limit of this test.
   */
  @Test
  @Tag("ci")
  void callersFailTogetherInAnOutage() {
    Cable cable = clients.cable();
    DistributedLock lock =
        clients.locks(cable.port(), clients.options.withTimeout(SHORT)).lock("report");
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
            .locks(cable.port(), clients.options.withTimeToLive(timeToLive).withTimeout(timeToLive))
            .lock("report");
    DistributedLock other = clients.locks().lock("report");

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

  private ShedLockProvider shedLockAt(Instant time) {
    return ShedLockProvider.of(
        clients.locks(clients.backend.port(), clients.options.withClock(() -> time)));
  }

  private static LockConfiguration job(String name, Instant start) {
    return new LockConfiguration(start, name, Duration.ofHours(5), Duration.ofHours(1));
  }

  @Test
  void shedLockHonorsItsMinimumAndMaximumAfterTheHolderIsGone() {
    Instant start = Instant.now();
    try (LockProvider holder = clients.locks()) {
      ShedLockProvider.of(holder).lock(job("finished", start)).orElseThrow().unlock();
      assertThat(ShedLockProvider.of(holder).lock(job("running", start))).isPresent();
    }

    Map.of("finished", Duration.ofHours(1), "running", Duration.ofHours(5))
        .forEach((name, time) -> {
          Instant end = start.plus(time);
          assertThat(shedLockAt(end.minusMillis(1)).lock(job(name, end))).isEmpty();
          assertThat(shedLockAt(end).lock(job(name, end))).isPresent();
        });
  }

  @Test
  void shedLockIsExtendedAndReleasedOnlyByItsHolder() {
    Instant start = Instant.now();
    Instant later = start.plus(Duration.ofHours(6));
    ShedLockProvider first = shedLockAt(start);
    ShedLockProvider second = shedLockAt(later);
    SimpleLock extended = first.lock(job("extended", start)).orElseThrow();
    SimpleLock overdue = first.lock(job("overdue", start)).orElseThrow();
    SimpleLock replaced = first.lock(job("replaced", start)).orElseThrow();

    assertThat(extended.extend(Duration.ofHours(7), Duration.ZERO)).isPresent();
    assertThat(second.lock(job("extended", later))).isEmpty();

    assertThat(second.lock(job("overdue", later))).isPresent();
    Thread.currentThread().interrupt();
    Deadline.after(Duration.ofNanos(1))
        .call(() -> {
          overdue.unlock();
          return true;
        });
    assertThat(Thread.interrupted()).isTrue();
    assertThat(second.lock(job("overdue", later))).isEmpty();

    assertThat(second.lock(job("replaced", later))).isPresent();
    assertThat(replaced.extend(Duration.ofHours(7), Duration.ZERO)).isEmpty();
    assertThatThrownBy(() -> second.lock(job("late", start)))
        .hasMessageContaining("for a longer time");
    SimpleLock expired =
        shedLockAt(Instant.EPOCH).lock(job("expired", Instant.EPOCH)).orElseThrow();
    assertThat(expired.extend(Duration.ofHours(7), Duration.ZERO)).isEmpty();
  }
}
