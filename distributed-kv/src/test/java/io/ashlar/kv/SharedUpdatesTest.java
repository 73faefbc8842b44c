package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.generated.StoredCells;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.Cluster;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.simulation.CrashKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The rules of updates that share a write. {@code SharedWrites} combines them at random. */
class SharedUpdatesTest {
  private static final Duration PATIENCE = LocalCluster.PATIENCE;

  private static void assertFails(CompletableFuture<?> call, Class<? extends Throwable> type) {
    assertThat(call).failsWithin(PATIENCE).withThrowableThat().havingCause().isInstanceOf(type);
  }

  /** One node with real threads. */
  @Nested
  class WithThreads {
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private KvNode node;
    private ConditionalBucket<String, Integer> counters;

    private void start(UnaryOperator<KvNodeBuilder> options) {
      Cluster cluster = Cluster.of("ada", "ada=localhost:" + FreePorts.next());
      node = options.apply(KvNode.builder(cluster).partitions(2).timeout(PATIENCE)).build();
      counters = node.conditionalBucket("counters", String.class, Integer.class);
      counters.put("key", 0);
    }

    @AfterEach
    void stop() {
      gate.complete(null);
      node.close();
    }

    /** Begins an update that changes nothing, and holds up the later ones until the gate opens. */
    private <V> void holdUp(ConditionalBucket<String, V> bucket) {
      CompletableFuture<Void> hasBegun = new CompletableFuture<>();
      bucket.updateAsync(
          "key",
          old -> {
            hasBegun.complete(null);
            gate.join();
            return old;
          });
      hasBegun.join();
    }

    private CompletableFuture<Integer> increment() {
      return counters.updateAsync("key", old -> old + 1);
    }

    private int callsInFlight() {
      return Internals.runtimeOf(node).coordinator().admission.inFlight();
    }

    @Test
    void burstRunsEachFunctionOnceAndInOrder() {
      start(UnaryOperator.identity());
      AtomicInteger runs = new AtomicInteger();

      List<CompletableFuture<Integer>> results =
          Stream.generate(() ->
                  counters.updateAsync(
                      "key",
                      old -> {
                        runs.incrementAndGet();
                        return old + 1;
                      }))
              .limit(500)
              .toList();

      assertThat(results.stream().map(CompletableFuture::join))
          .isEqualTo(IntStream.rangeClosed(1, 500).boxed().toList());
      assertThat(runs).hasValue(500);
    }

    @Test
    void updateWithoutCompetitorsRunsOnItsOwnThread() {
      start(node -> node.maxCalls(1));
      List<Thread> threads = new ArrayList<>();

      counters.update("key", old -> threads.add(Thread.currentThread()) ? 1 : 0);

      assertThat(threads).containsExactly(Thread.currentThread());
    }

    @Test
    void functionThatChangesItsArgumentChangesNoOtherResult() {
      start(UnaryOperator.identity());
      ConditionalBucket<String, byte[]> arrays =
          node.conditionalBucket("arrays", String.class, byte[].class);
      Function<byte[], byte[]> incrementInPlace =
          array -> {
            array[0]++;
            return array;
          };
      arrays.put("key", new byte[1]);
      holdUp(arrays);

      CompletableFuture<byte[]> first = arrays.updateAsync("key", incrementInPlace);
      CompletableFuture<byte[]> throwing =
          arrays.updateAsync(
              "key",
              incrementInPlace.andThen(array -> {
                throw new AssertionError("after its change");
              }));
      CompletableFuture<byte[]> tooLarge = arrays.updateAsync("key", array -> new byte[9 << 20]);
      CompletableFuture<byte[]> last = arrays.updateAsync("key", incrementInPlace);
      gate.complete(null);

      assertThat(last.join()).containsExactly(2);
      assertThat(first.join()).containsExactly(1);
      assertFails(throwing, AssertionError.class);
      assertFails(tooLarge, IllegalArgumentException.class);
    }

    @Test
    void blockingCallerGetsEvenAnUndeclaredExceptionUnchanged() {
      start(UnaryOperator.identity());
      IOException failure = new IOException("as a Kotlin function can throw it");

      assertThatThrownBy(() -> counters.update("key", old -> sneakyThrow(failure)))
          .isSameAs(failure);
    }

    @SuppressWarnings("unchecked")
    private <X extends Exception> Integer sneakyThrow(Exception failure) throws X {
      throw (X) failure;
    }

    @Test
    void updateThatEndsWhileItWaitsHasNoEffect() throws InterruptedException {
      start(UnaryOperator.identity());
      holdUp(counters);

      increment().cancel(false);
      assertFails(
          Deadline.after(Duration.ofMillis(30)).call(this::increment),
          DeadlineExceededException.class);
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> counters.update("key", old -> old + 1))
          .isInstanceOf(CallAbandonedException.class);
      assertThat(Thread.interrupted()).isTrue();
      eventually(() -> assertThat(callsInFlight()).as("only the first update").isOne());
      CompletableFuture<Integer> patient = increment();
      gate.complete(null);

      assertThat(patient.join()).isOne();
    }

    @Test
    void waitingUpdatesCountTowardTheLimitsAndLeaveNothingBehind() {
      start(node -> node.memoryBytes(1 << 20));
      holdUp(counters);

      List<CompletableFuture<Integer>> calls =
          Stream.generate(this::increment).limit(3_000).toList();
      List<CompletableFuture<Integer>> admitted =
          calls.stream().filter(call -> !call.isDone()).toList();
      assertFails(calls.get(calls.size() - 1), OverloadedException.class);
      gate.complete(null);

      long succeeded =
          admitted.stream().filter(call -> call.handle((n, e) -> e == null).join()).count();
      assertThat(counters.get("key").longValue()).isEqualTo(succeeded);
      assertThat(succeeded).isEqualTo(admitted.size());
      KvRuntime runtime = Internals.runtimeOf(node);
      eventually(() -> assertThat(runtime.budget.used()).isEqualTo(runtime.budget.stored()));
    }

    /** If all functions ran before the write, their first caller would have expired by then. */
    @Test
    void functionsThatTogetherOutlastTheirDeadlinesAreWrittenInParts() {
      AtomicLong skippedNanos = new AtomicLong();
      LongSupplier ticker = () -> System.nanoTime() + skippedNanos.get();
      start(node -> node.timeout(Duration.ofDays(1)).ticker(ticker));
      holdUp(counters);
      UnaryOperator<Integer> takesAMinute =
          old -> {
            skippedNanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            return old + 1;
          };
      Deadline deadline = Deadline.after(Duration.ofMinutes(10), ticker);

      List<CompletableFuture<Integer>> calls =
          Stream.generate(() -> deadline.call(() -> counters.updateAsync("key", takesAMinute)))
              .limit(20)
              .toList();
      gate.complete(null);

      assertThat(calls.get(0)).succeedsWithin(PATIENCE).isEqualTo(1);
      assertFails(calls.get(19), DeadlineExceededException.class);
    }

    @Test
    void blockingUpdatesFromManyCallbacksMakeProgress() {
      start(UnaryOperator.identity());
      holdUp(counters);

      List<CompletableFuture<Integer>> calls =
          Stream.generate(
                  () -> increment().thenApply(unused -> counters.update("key", old -> old + 1)))
              .limit(50)
              .toList();
      gate.complete(null);

      calls.forEach(CompletableFuture::join);
      assertThat(counters.get("key")).isEqualTo(100);
    }

    /** Functions must not starve the callbacks of other calls. */
    @Test
    void otherCallsCompleteWhileFunctionsKeepTheirThreadBusy() {
      start(UnaryOperator.identity());
      AtomicBoolean isBusy = new AtomicBoolean(true);
      AtomicInteger runs = new AtomicInteger();
      UnaryOperator<Integer> slow =
          old -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(3));
            return runs.incrementAndGet();
          };
      for (int caller = 0; caller < 64; caller++) {
        String key = "key " + caller % 16;
        new Thread(
                () -> {
                  while (isBusy.get()) {
                    catchThrowable(() -> counters.update(key, slow));
                  }
                })
            .start();
      }

      try {
        eventually(() -> assertThat(runs).hasValueGreaterThan(200));
        assertThat(counters.getAsync("key")).succeedsWithin(PATIENCE);
      } finally {
        isBusy.set(false);
      }
    }

    @Test
    void secondCloseWaitsForTheFirst() throws InterruptedException {
      start(UnaryOperator.identity());
      holdUp(counters);
      new Thread(node::close).start();
      eventually(() -> assertThat(node.state()).isEqualTo(NodeState.CLOSED));

      Thread second = new Thread(node::close);
      second.start();

      eventually(() -> assertThat(second.getState()).isEqualTo(Thread.State.WAITING));
      gate.complete(null);
      second.join();
    }

    @Test
    void deletionSucceedsOnAFullStoreAlthoughItsWriteIsShared() {
      start(node -> node.memoryBytes(4 << 20));
      ConditionalBucket<String, String> texts =
          node.conditionalBucket("texts", String.class, String.class);
      texts.put("key", "old");
      String large = "x".repeat(20_000);
      assertThatThrownBy(() -> IntStream.range(0, 1_000).forEach(i -> texts.put("" + i, large)))
          .isInstanceOf(OverloadedException.class);
      holdUp(texts);

      CompletableFuture<String> deletion = texts.updateAsync("key", old -> null);
      CompletableFuture<String> creation = texts.updateAsync("key", old -> large + large);
      gate.complete(null);

      assertFails(creation, OverloadedException.class);
      assertThat(deletion.join()).isNull();
      assertThat(texts.get("key")).isNull();
    }

    @Test
    void closeFinishesTheWaitingUpdatesAndRejectsLaterOnes() {
      start(UnaryOperator.identity());
      holdUp(counters);
      List<CompletableFuture<Integer>> calls = Stream.generate(this::increment).limit(20).toList();

      CompletableFuture<Void> closing = CompletableFuture.runAsync(node::close);
      eventually(() -> assertThat(node.state()).isEqualTo(NodeState.CLOSED));
      assertThat(increment()).isCompletedExceptionally();
      gate.complete(null);
      closing.join();

      assertThat(calls.get(19).join()).isEqualTo(20);
    }
  }

  /** Three nodes in virtual time. */
  @Nested
  class InVirtualTime {
    private List<String> replicasOfTheKey(Scripts script) {
      Topology topology = script.nodes.topology();
      return StoredCells.replicasOf(topology, "conditional", "key").current().stream()
          .map(topology::nameOf)
          .toList();
    }

    private CompletableFuture<String> append(Scripts script, String node, String suffix) {
      return script.nodes.begin(
          node, at -> at.conditional().updateAsync("key", old -> old + suffix));
    }

    private CompletableFuture<String> appendWithin(
        Scripts script, String node, String suffix, int millis) {
      Deadline deadline =
          Deadline.after(Duration.ofMillis(millis), script.simulation.node(node).clock().ticker());
      return script.nodes.begin(
          node,
          at -> deadline.call(() -> at.conditional().updateAsync("key", old -> old + suffix)));
    }

    @Test
    void keyThatIsDeletedAndCreatedInOneWriteLosesItsExpiry() {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            script.call("n0", at -> at.conditional().putAsync("key", "a", Duration.ofSeconds(2)));

            script.call(
                "n0",
                at -> {
                  at.conditional().updateAsync("key", old -> null);
                  return at.conditional().updateAsync("key", old -> old + "b");
                });
            script.runFor(3_000);

            assertThat(script.<String>call("n0", at -> at.conditional().getAsync("key")))
                .isEqualTo("nullb");
          });
    }

    @Test
    void overdueWriteIsRepeatedWithoutTheUpdateThatHasEnded() {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            List<String> replicas = replicasOfTheKey(script);
            String caller = replicas.get(2);
            script.call(caller, at -> at.conditional().putAsync("key", ""));
            script.simulation.network().conditions(caller, replicas.get(0), Scripts.delay(200));

            CompletableFuture<String> hasty = appendWithin(script, caller, "hasty", 100);
            CompletableFuture<String> patient = append(script, caller, "patient");
            script.runFor(1_000);

            assertFails(hasty, UnknownOutcomeException.class);
            assertThat(patient).isCompletedWithValue("patient");
          });
    }

    @Test
    void othersWaitForTheResponseAfterTheEarliestDeadlineHasPassed() {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            List<String> replicas = replicasOfTheKey(script);
            String caller = replicas.get(2);
            script.call(caller, at -> at.conditional().putAsync("key", ""));
            script.simulation.network().conditions(replicas.get(0), caller, Scripts.delay(200));

            CompletableFuture<String> hasty = appendWithin(script, caller, "hasty ", 100);
            CompletableFuture<String> patient = append(script, caller, "patient");
            script.runFor(1_000);

            assertFails(hasty, UnknownOutcomeException.class);
            assertThat(patient).isCompletedWithValue("hasty patient");
          });
    }

    @Test
    void hurriedUpdateFailsEarlyInsteadOfSpoilingTheWrite() {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            List<String> replicas = replicasOfTheKey(script);
            String caller = replicas.get(2);
            script.call(caller, at -> at.conditional().putAsync("key", ""));
            script.simulation.network().conditions(caller, replicas.get(0), Scripts.delay(200));
            append(script, caller, "first ");
            script.runFor(100);

            CompletableFuture<String> hurried = appendWithin(script, caller, "hurried ", 200);
            CompletableFuture<String> patient = append(script, caller, "patient");
            script.runFor(400);

            assertFails(hurried, OverloadedException.class);
            assertThat(patient).isCompletedWithValue("first patient");
          });
    }

    @Test
    void updatesDoNotWaitBehindAWriteWhoseProposerWasKilled() {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            List<String> replicas = replicasOfTheKey(script);
            String caller = replicas.get(2);
            script.call(caller, at -> at.conditional().putAsync("key", ""));
            script.simulation.network().conditions(caller, replicas.get(0), Scripts.delay(200));
            CompletableFuture<String> stranded = append(script, caller, "stranded");
            script.runFor(100);
            CompletableFuture<String> later = append(script, caller, "later");

            script.stop(replicas.get(0), CrashKind.PROCESS_KILL);
            script.runFor(500);

            assertThat(later).isCompletedWithValue("later");
            script.runFor(3_000);
            assertFails(stranded, UnknownOutcomeException.class);
          });
    }

    @Test
    void exceptionDoesNotCountOnAValueThatWasReadBeforeItsUpdateBegan() {
      Scripts.run(
          BucketStorage.MEMORY,
          script -> {
            List<String> replicas = replicasOfTheKey(script);
            String caller = replicas.get(2);
            script.call(caller, at -> at.conditional().putAsync("key", "closed"));
            for (String other : replicas.subList(0, 2)) {
              script.simulation.network().conditions(other, caller, Scripts.delay(200));
            }
            UnaryOperator<String> enter =
                door -> {
                  if (door.equals("closed")) {
                    throw new IllegalStateException(door);
                  }
                  return "entered";
                };

            CompletableFuture<String> early =
                script.nodes.begin(caller, at -> at.conditional().updateAsync("key", enter));
            script.runFor(50);
            script.call(replicas.get(0), at -> at.conditional().putAsync("key", "open"));
            CompletableFuture<String> late =
                script.nodes.begin(caller, at -> at.conditional().updateAsync("key", enter));
            script.runFor(2_000);

            assertFails(early, IllegalStateException.class);
            assertThat(late).isCompletedWithValue("entered");
          });
    }
  }
}
