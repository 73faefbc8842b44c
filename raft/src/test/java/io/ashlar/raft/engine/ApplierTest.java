package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.StatelessMachine;
import io.ashlar.raft.protocol.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class ApplierTest {
  private static Applier applier(
      StateMachine stateMachine, Executor stateThread, List<String> events) {
    return new Applier(
        new ReplicatedState(stateMachine, 0),
        () -> 0,
        stateThread,
        Runnable::run,
        last -> events.add("all applied"),
        failure -> events.add("failed"),
        () -> events.add("turn"),
        EngineObserver.NONE);
  }

  /** A turn of the event loop for each of these calls would send each command alone. */
  @Test
  void callsFromCallbacksShareAnIteration() {
    List<String> events = new ArrayList<>();
    Applier applier =
        applier(StatelessMachine.of((index, command) -> command), Runnable::run, events);
    List<Entry> entries = new ArrayList<>();
    List<Proposal> callers = new ArrayList<>();
    for (int index = 1; index <= 3; index++) {
      entries.add(new Entry(index, 1, new byte[1]));
      Proposal.Call call = call(index);
      call.result.thenAccept(response -> {
        events.add(applier.isCurrent() ? "call that waits" : "immediate call");
        applier.deferWakeUp();
      });
      callers.add(call);
    }

    applier.apply(entries, callers);

    assertThat(events)
        .containsExactly(
            "call that waits", "call that waits", "call that waits", "all applied", "turn");
    assertThat(applier.isCurrent()).isFalse();
  }

  private static CompletableFuture<ProposalResult> apply(Applier applier, long index) {
    Proposal.Call call = call(index);
    applier.apply(List.of(new Entry(index, 1, new byte[1])), List.of(call));
    return call.result;
  }

  private static Proposal.Call call(long index) {
    Proposal.Call call = new Proposal.Call(new byte[1], 1);
    call.index = index;
    call.term = 1;
    return call;
  }

  /** The next commands may be on their way already. Their results would be wrong. */
  @Test
  void stateMachineThatHasFailedIsNotUsedAgain() {
    List<String> events = new ArrayList<>();
    StateMachine failing =
        StatelessMachine.of((index, command) -> {
          events.add("command " + index);
          throw new IllegalStateException("a bug");
        });
    Applier applier = applier(failing, Runnable::run, events);

    assertThat(apply(applier, 1)).isCompletedWithValueMatching(ApplierTest::isUnknown);
    assertThat(apply(applier, 2)).isCompletedWithValueMatching(ApplierTest::isUnknown);
    applier.execute(() -> events.add("query"));
    applier.snapshot((stateMachine, applied) -> events.add("snapshot"));

    assertThat(events).containsExactly("command 1", "failed");
  }

  private static boolean isUnknown(ProposalResult result) {
    return result instanceof ProposalResult.Unknown;
  }

  /**
   * Closing interrupts a thread that takes too long. Fails if that thread's queue is then dropped
   * without a response.
   */
  @Test
  void callersOfAHangingStateMachineGetAResponseWhenTheMemberIsClosed() {
    Applier applier =
        applier(StatelessMachine.of((index, command) -> command), task -> {}, new ArrayList<>());
    CompletableFuture<ProposalResult> command = apply(applier, 1);
    CompletableFuture<String> rejection = new CompletableFuture<>();
    applier.respond(() -> rejection.complete("rejected"));

    applier.close("alpha is closed");

    assertThat(command).isCompletedWithValue(new ProposalResult.Unknown("alpha is closed"));
    assertThat(rejection).isCompletedWithValue("rejected");
  }
}
