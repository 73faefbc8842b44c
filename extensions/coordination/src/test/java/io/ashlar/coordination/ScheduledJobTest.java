package io.ashlar.coordination;

import static io.ashlar.coordination.Clients.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.coordination.shedlock.ShedLockProvider;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A ShedLock job in three processes, which also form the Raft group that stores its lock. */
@Tag("ci")
@Timeout(300)
class ScheduledJobTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  @RegisterExtension final Clients clients = new Clients(Backend.RAFT);

  @Test
  void jobNeverOverlapsItselfAcrossTwentyLeaderChangesAndAKill() {
    String members =
        NAMES.stream()
            .map(name -> name + "=127.0.0.1:" + FreePorts.next())
            .collect(Collectors.joining(","));
    List<ChildJvm> instances =
        new ArrayList<>(NAMES.stream().map(name -> start(name, members)).toList());
    ask(List.of(instances.get(0)), "lead");

    for (int change = 1; change <= 20; change++) {
      ChildJvm runner = startJob(instances);
      ask(List.of(instances.get(change % 3)), "lead");
      assertThat(ask(instances, "run")).containsOnly("skipped");
      assertThat(ask(List.of(runner), "finish")).containsOnly("finished");
    }

    ChildJvm runner = startJob(instances);
    runner.kill();
    instances.remove(runner);
    assertThat(ask(instances, "run")).containsOnly("skipped");
    ask(instances, "pass lockAtMostFor");
    startJob(instances);
  }

  private ChildJvm start(String name, String members) {
    return clients.closing(
        ChildJvm.builder(Instance.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(name, members)
            .timeLimit(Duration.ofMinutes(5))
            .start());
  }

  /** Triggers the job on all instances together, and returns the only one that runs it. */
  private static ChildJvm startJob(List<ChildJvm> instances) {
    List<String> replies = ask(instances, "run");
    assertThat(replies).containsOnly("started", "skipped").containsOnlyOnce("started");
    return instances.get(replies.indexOf("started"));
  }

  private static List<String> ask(List<ChildJvm> instances, String command) {
    Map<ChildJvm, Integer> lines = new HashMap<>();
    for (ChildJvm instance : instances) {
      lines.put(instance, instance.acknowledged().size());
      instance.send(command);
    }
    return instances.stream()
        .map(each -> each.awaitAcknowledged(lines.get(each) + 1).get(lines.get(each)))
        .toList();
  }

  /** Replies to each command with one line. */
  static final class Instance {
    private static final Duration AT_MOST = Duration.ofHours(1);
    private static final Semaphore FINISH = new Semaphore(0);

    public static void main(String[] arguments) {
      RaftNode node =
          RaftNode.builder(Cluster.of(arguments[0], arguments[1]))
              .inMemory()
              .timeout(Clients.LONG)
              .stateMachine(new MapStateMachine())
              .build();
      Coordinator coordinator =
          RaftCoordinator.of(
              ReplicatedMap.of(node.client()),
              CoordinationOptions.ofDefaults()
                  .withTimeout(Clients.LONG)
                  .withClock(ClockProvider::now));
      LockingTaskExecutor jobs = new DefaultLockingTaskExecutor(ShedLockProvider.of(coordinator));
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .forEach(command -> {
            switch (command) {
              case "run" -> new Thread(() -> System.out.println(run(jobs))).start();
              case "finish" -> FINISH.release();
              case "lead" -> {
                eventually()
                    .ignoreExceptions()
                    .until(() -> {
                      node.client().transferLeadership(node.name());
                      return node.awaitLeader().equals(node.name());
                    });
                System.out.println("leading");
              }
              default -> {
                ClockProvider.setClock(Clock.offset(Clock.systemUTC(), AT_MOST));
                System.out.println("passed");
              }
            }
          });
      node.close();
    }

    private static String run(LockingTaskExecutor jobs) {
      LockingTaskExecutor.TaskWithResult<Boolean> job =
          () -> {
            System.out.println("started");
            FINISH.acquire();
            return true;
          };
      try {
        var lock = new LockConfiguration(ClockProvider.now(), "report", AT_MOST, Duration.ZERO);
        return jobs.executeWithLock(job, lock).wasExecuted() ? "finished" : "skipped";
      } catch (Throwable e) {
        return e.toString();
      }
    }
  }
}
