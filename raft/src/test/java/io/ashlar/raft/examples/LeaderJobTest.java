package io.ashlar.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.LocalMembers;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The guide's job in three processes, whose leader is killed. */
@Tag("long")
@ExtendWith(ChildOutputOnFailure.class)
class LeaderJobTest {
  private static final String[] NAMES = {"alpha", "beta", "gamma"};

  @TempDir Path directory;

  @Test
  void exactlyOneOfThreeProcessesDoesTheJobAndAnotherTakesOver() {
    String members = String.join(",", LocalMembers.members(NAMES));
    Map<String, ChildJvm> processes = new HashMap<>();
    try {
      for (String name : NAMES) {
        processes.put(
            name,
            ChildJvm.builder(LeaderJob.class)
                .jvmArguments("-Xmx64m", "-XX:TieredStopAtLevel=1")
                .arguments(name, members, directory.toString())
                .start());
      }
      String first = awaitWorker(processes);

      processes.remove(first).kill();

      String second = awaitWorker(processes);
      assertThat(second).isNotEqualTo(first);
    } finally {
      processes.values().forEach(ChildJvm::close);
    }
  }

  /** Waits until a process does the job, and checks that no other one does. */
  private static String awaitWorker(Map<String, ChildJvm> processes) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !workers(processes).isEmpty());
    assertThat(workers(processes)).hasSize(1);
    return workers(processes).iterator().next();
  }

  private static Set<String> workers(Map<String, ChildJvm> processes) {
    Set<String> workers = new TreeSet<>();
    processes.forEach((name, process) -> {
      if (process.acknowledged().stream().anyMatch(line -> line.startsWith(name + " does"))) {
        workers.add(name);
      }
    });
    return workers;
  }
}
