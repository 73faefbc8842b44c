package io.ashlar.raft.map;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.raft.StateMachine;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A map that applies 50 commands a second, and one client that sends more, in virtual time. */
class OverloadTest {
  private static final long COMMAND_MILLIS = 20;

  private final VirtualGroup group =
      new VirtualGroup(
          Simulation.builder(1).disk(node -> CrashFileSystem.create()).build(),
          (node, builder) -> new SlowThread(node).install(builder));

  @ParameterizedTest
  @ValueSource(ints = {65, 150})
  void quietClientIsServedAndBothClientsKeepTheirLocks(int putsPerSecond) {
    ReplicatedMap busy = group.map("alpha");
    ReplicatedMap quiet = group.map("beta");
    FencedLock.Hold busyHold = group.result(busy.lock("import").acquire());
    FencedLock.Hold quietHold = group.result(quiet.lock("report").acquire());
    List<CompletableFuture<?>> quietCalls = new ArrayList<>();

    for (int put = 0; put < 60 * putsPerSecond; put++) {
      busy.putAsync("busy", new byte[1]);
      if (put % putsPerSecond == 0) {
        quietCalls.add(quiet.putAsync("quiet", new byte[1]));
        quietCalls.add(quiet.getAsync("quiet"));
      }
      group.run(1_000 / putsPerSecond);
    }

    assertThat(quietHold.isHeld()).isTrue();
    assertThat(busyHold.isHeld()).isTrue();
    quietCalls.forEach(group::result);
  }

  /** A state machine thread that stays busy after a task, for the commands that it has applied. */
  private static final class SlowThread implements Executor {
    private final SimulatedNode node;
    private final ScheduledExecutorService thread;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long commands;
    private boolean isBusy;

    SlowThread(SimulatedNode node) {
      this.node = node;
      thread = node.executor("state");
    }

    void install(RaftNodeBuilder builder) {
      MapStateMachine map = new MapStateMachine();
      Object counting =
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              MapStateMachine.class.getInterfaces(),
              (proxy, method, arguments) -> {
                commands += method.getName().equals("apply") ? 1 : 0;
                return method.invoke(map, arguments);
              });
      builder
          .stateMachine((StateMachine) counting)
          .executors(purpose -> purpose.equals("state") ? this : node.executor(purpose));
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
      if (!isBusy) {
        isBusy = true;
        thread.execute(this::runNext);
      }
    }

    private void runNext() {
      isBusy = !tasks.isEmpty();
      if (isBusy) {
        commands = 0;
        tasks.remove().run();
        thread.schedule(this::runNext, commands * COMMAND_MILLIS, MILLISECONDS);
      }
    }
  }
}
