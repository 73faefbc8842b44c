package io.ashlar.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.history.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
class HistoryRecorderTest {
  private final HistoryRecorder<String, Integer> recorder = new HistoryRecorder<>();

  @Test
  void recordsOutcomesInInvocationOrder() {
    var first = recorder.invoke(0, "a");
    var second = recorder.invoke(1, "b");
    var third = recorder.invoke(2, "c");
    third.unknown();
    second.fail();
    first.ok(7);

    assertThat(recorder.history().operations())
        .containsExactly(
            Operation.ok(0, "a", 7, 0, 4),
            Operation.failed(1, "b", 1, 3),
            Operation.unknown(2, "c", 2));
  }

  @Test
  void aCallStillOpenIsOfUnknownOutcome() {
    recorder.invoke(3, "a");

    assertThat(recorder.history().operations()).containsExactly(Operation.unknown(3, "a", 0));
  }

  @Test
  void aCallIsCompletedOnce() {
    var call = recorder.invoke(0, "a");
    call.ok(1);

    assertThatThrownBy(call::unknown)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("process 0: a -> 1");
  }

  /** Fails if a call that throws is recorded as failed: it may have taken effect before. */
  @Test
  void aCallThatThrowsIsOfUnknownOutcome() {
    assertThatThrownBy(() ->
            recorder.call(
                0,
                "a",
                () -> {
                  throw new IllegalStateException("connection lost");
                }))
        .hasMessage("connection lost");

    assertThat(recorder.history().operations())
        .extracting(Operation::outcome)
        .containsExactly(Outcome.UNKNOWN);
  }

  @Test
  void aNullOutputIsRejectedWithAHint() {
    assertThatThrownBy(() -> recorder.call(0, "a", () -> null))
        .hasMessageContaining("the output of a is null")
        .hasMessageContaining("Reply.done()");
    assertThatThrownBy(() -> Reply.value(null)).hasMessageContaining("empty string");
  }

  @Test
  void concurrentRecordingNeverInventsAnOrdering() throws InterruptedException {
    AtomicInteger shared = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      int process = i;
      Thread thread =
          new Thread(() -> {
            for (int n = 0; n < 5_000; n++) {
              recorder.call(process, "increment", shared::incrementAndGet);
            }
          });
      threads.add(thread);
      thread.start();
    }
    for (Thread thread : threads) {
      thread.join();
    }

    Model<Integer, String, Integer> counter =
        new Model<>() {
          @Override
          public Integer initialState() {
            return 0;
          }

          @Override
          public Integer next(Integer state, String input) {
            return state + 1;
          }

          @Override
          public Integer output(Integer state, String input) {
            return state + 1;
          }
        };
    LinearizabilityChecker.ofDefaults(counter).assertLinearizable(recorder.history());
    assertThat(recorder.history().size()).isEqualTo(20_000);
  }

  @Test
  void anOperationIsConsistent() {
    assertThatThrownBy(() -> new Operation<>(0, "a", Outcome.OK, null, 0, 1))
        .hasMessageContaining("exactly an OK operation has an output");
    assertThatThrownBy(() -> new Operation<>(0, "a", Outcome.FAILED, 3, 0, 1))
        .hasMessageContaining("outcome=FAILED, output=3");
    assertThatThrownBy(() -> new Operation<>(0, "a", Outcome.UNKNOWN, null, 0, 1))
        .hasMessageContaining("exactly an UNKNOWN one never does");
    assertThatThrownBy(() -> Operation.ok(0, "a", 1, 0, Operation.NEVER))
        .hasMessageContaining("outcome=OK");
    assertThatThrownBy(() -> Operation.ok(0, "a", 1, 5, 4))
        .hasMessage("returned=4, must be >= invoked=5");
    assertThat(Operation.failed(0, "a", 0, 1)).hasToString("process 0: a -> failed");
  }

  /** A simulated thread that waits for its disk runs ahead, and other threads see its writes. */
  @Test
  void responseNeverPrecedesAnEarlierInvocationWhenTheClockGoesBack() {
    AtomicLong clock = new AtomicLong(2_000);
    HistoryRecorder<RegisterModel.Input<Integer>, Reply<Integer>> timed =
        HistoryRecorder.timedBy(clock::get);

    timed.invoke(0, new RegisterModel.Write<>(1)).ok(Reply.done());
    clock.set(1_000);
    timed.invoke(1, new RegisterModel.Read<>()).ok(Reply.value(1));

    LinearizabilityChecker.ofDefaults(new RegisterModel<>(0)).assertLinearizable(timed.history());
  }

  /**
   * Fails if a history that is taken while clients run can have a read without the write that it
   * saw.
   */
  @Test
  @Tag("long")
  void historyContainsEveryCallThatBeganBeforeOneOfItsResponses() {
    AtomicReference<HistoryRecorder<String, Integer>> current = new AtomicReference<>(recorder);
    CompletableFuture<Void> client =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 200_000; i++) {
            HistoryRecorder<String, Integer> next = new HistoryRecorder<>();
            var read = next.invoke(0, "read");
            current.set(next);
            next.invoke(1, "write");
            read.ok(1);
          }
        });

    while (!client.isDone()) {
      List<Operation<String, Integer>> seen = current.get().history().operations();
      assertThat(seen.size() == 1 && seen.get(0).outcome() == Outcome.OK).isFalse();
    }
    client.join();
  }
}
