package io.ashlar.storage.lsm.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.state.Health;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MaintenanceTest {
  private final Health health = new Health("test");
  private final Queue<Runnable> executor = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final Jobs urgent = new Jobs("urgent");
  private final Jobs later = new Jobs("later");
  private final Maintenance maintenance =
      new Maintenance(List.of(executor::add), health, urgent, later);

  private final class Jobs implements Maintenance.Work {
    private final String name;
    private int left;
    private int shortages;
    private int maxConcurrentJobs = 1;
    private Runnable action = () -> {};

    Jobs(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public int maxConcurrentJobs() {
      return maxConcurrentJobs;
    }

    @Override
    public Maintenance.@Nullable Job next() {
      if (shortages > 0) {
        shortages--;
        throw new OutOfMemoryError("Java heap space");
      }
      if (left == 0) {
        return null;
      }
      left--;
      return cancelled -> {
        action.run();
        done.add(name);
      };
    }
  }

  private void runTasks() {
    while (!executor.isEmpty()) {
      executor.remove().run();
    }
  }

  @Test
  void finishesAllUrgentWorkFirst() {
    urgent.left = 2;
    later.left = 2;
    maintenance.wake();
    assertThat(maintenance.tasks()).isEqualTo(1);
    runTasks();

    assertThat(done).containsExactly("urgent", "urgent", "later", "later");
    assertThat(maintenance.tasks()).isZero();
  }

  @Test
  void submitsAtMostOneTaskPerKind() {
    urgent.left = 1;
    for (int i = 0; i < 10; i++) {
      maintenance.wake();
    }

    assertThat(executor).hasSize(2);
  }

  @Test
  void runsTwoKindsConcurrentlyButNeverTwoJobsOfOne() {
    urgent.left = 2;
    later.left = 1;
    maintenance.wake();
    maintenance.wake();
    Runnable second = executor.remove();
    urgent.action =
        () -> {
          if (done.isEmpty()) {
            second.run(); // The other task, while this job is in progress.
          }
        };
    runTasks();

    assertThat(done).containsExactly("later", "urgent", "urgent");
  }

  @Test
  void runsAsManyConcurrentJobsOfAKindAsItAllows() {
    later.left = 5;
    later.maxConcurrentJobs = 3;
    int[] running = {0, 0};
    later.action =
        () -> {
          running[0]++;
          running[1] = Math.max(running[1], running[0]);
          if (!executor.isEmpty()) {
            executor.remove().run(); // The other task, while this job is in progress.
          }
          running[0]--;
        };
    Maintenance several = new Maintenance(List.of(executor::add), health, urgent, later);
    several.wake();
    runTasks();

    assertThat(done).hasSize(5);
    assertThat(running[1]).isEqualTo(3);
  }

  @Test
  void stopsPermanentlyWhenAJobFails() {
    urgent.left = 2;
    urgent.action =
        () -> {
          throw new StorageException("no space", null);
        };
    maintenance.wake();
    runTasks();

    assertThat(urgent.left).isEqualTo(1);
    assertThat(health.failure()).hasMessage("no space");
    assertThatThrownBy(() -> maintenance.await(() -> false, Long.MAX_VALUE))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("no space");
  }

  @Test
  void looksForWorkAgainAfterAShortageOfMemory() {
    urgent.left = 1;
    urgent.shortages = 5;

    for (int i = 0; i < 6; i++) {
      maintenance.wake();
      runTasks();
    }

    assertThat(done).containsExactly("urgent");
    assertThat(health.failure()).isNull();
  }

  @Test
  void cancellationAfterStopIsNotAFailure() {
    urgent.left = 1;
    urgent.action =
        () -> {
          maintenance.stop(() -> false, 0);
          throw new CancellationException();
        };
    maintenance.wake();
    runTasks();

    assertThat(health.failure()).isNull();
    assertThat(maintenance.stop(() -> false, 0)).isTrue();
    assertThatIllegalStateException().isThrownBy(() -> maintenance.await(() -> false, 1));
  }

  @Test
  void failsTheStoreIfTheExecutorRejects() {
    Maintenance rejected =
        new Maintenance(
            List.of(task -> {
              throw new RejectedExecutionException("shut down");
            }),
            health,
            urgent);
    rejected.wake();

    assertThat(health.failure()).hasMessage("shut down");
  }

  @Test
  void waitingTimesOut() {
    assertThat(maintenance.await(() -> false, 1)).isFalse();
    assertThat(maintenance.await(() -> true, 0)).isTrue();
  }

  /** A compaction that is to write slowly may have to wait for an hour. */
  @Test
  @Timeout(60)
  void letsAJobPauseUntilItIsStopped() {
    maintenance.pause(1);
    maintenance.stop(() -> false, 0);

    maintenance.pause(Long.MAX_VALUE);
  }

  @Test
  void preservesTheInterruptOfAWaiter() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> maintenance.await(() -> false, Long.MAX_VALUE))
        .isInstanceOf(StorageException.class);
    assertThat(Thread.interrupted()).isTrue();
  }
}
