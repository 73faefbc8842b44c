package io.ashlar.benchmarks.suites.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Our adapter does the work before it is measured. Those of the peers are checked in their forks,
 * where each has a class path of its own.
 */
@Tag("ci")
class RaftSuiteTest {
  private static final Suite SUITE = RaftSuite.suite(new Versions(Path.of("nowhere")));
  private static final ClusterLoad SHORT =
      new ClusterLoad(Duration.ofMillis(1), Duration.ofMillis(50));

  @Test
  void adapterCountsEachCommandOnce() {
    assertThatCode(() -> new ClusterConformance().check(AshlarCluster.class.getName()))
        .doesNotThrowAnyException();
  }

  /** Otherwise a measurement would wait for the response to a request that has failed. */
  @Test
  void failuresAreReported(@TempDir Path folder) {
    Cluster cluster = new AshlarCluster();
    cluster.start(folder);
    cluster.close();

    assertThatExceptionOfType(RuntimeException.class)
        .isThrownBy(() -> ClosedLoop.rate(Cluster.calls(cluster::read), 1, Duration.ofMillis(1)));
    assertThatExceptionOfType(RuntimeException.class)
        .isThrownBy(() ->
            ClosedLoop.rate(
                Cluster.calls(
                    callback -> cluster.command(new byte[Cluster.COMMAND_BYTES], callback)),
                1,
                Duration.ofMillis(1)));
  }

  @Test
  void loadsGiveTheMetricsOfTheirCases() {
    String adapter = AshlarCluster.class.getName();

    assertThat(SHORT.commands(adapter, Cluster.COMMAND_BYTES, 16))
        .containsOnlyKeys(metrics("commands-1024"));
    assertThat(SHORT.reads(adapter)).containsOnlyKeys(metrics("reads-1024"));
    Map<String, Double> latency = SHORT.latency(adapter);
    assertThat(latency).containsOnlyKeys(metrics("command-latency"));
    assertThat(latency.get("p50")).isPositive().isLessThanOrEqualTo(latency.get("p99"));
  }

  @Test
  void killedLeaderIsReplacedAndNoWriteIsLost() {
    Map<String, Double> takeover = new Takeover(1, 1).count(AshlarCluster.class.getName());

    assertThat(takeover).containsOnlyKeys(metrics("takeover")).containsEntry("lost", 0.0);
    assertThat(takeover.get("p50")).isPositive();
  }

  @Test
  void mapInThreeProcessesKeepsEachPut() {
    assertThatCode(() -> new Puts().check(MapCluster.class.getName())).doesNotThrowAnyException();
    assertThatThrownBy(() -> new Puts().check(Forgetful.class.getName()))
        .hasMessageContaining("cannot read");
    assertThatThrownBy(() -> new Puts().check(Seven.class.getName()))
        .hasMessageContaining("has 7 keys");
  }

  /** Has seven keys, whatever was put. */
  public static final class Seven extends Counter {
    public Seven() {
      super(0);
    }
  }

  @Test
  void replacedMemberGetsTheState() {
    assertThat(new Replacement(1 << 20, Duration.ofMillis(200)).count(""))
        .containsOnlyKeys(metrics("replace"));
  }

  @Test
  void casesNameExistingClasses() {
    for (Case measured : SUITE.cases()) {
      String counting = ((CountCase) measured).counting();
      assertThat(Adapters.create(counting, Counting.class)).isNotNull();
    }
  }

  private static List<String> metrics(String name) {
    return SUITE.cases().stream()
        .filter(measured -> measured.name().equals(name))
        .flatMap(measured -> measured.metrics().stream())
        .map(Metric::name)
        .toList();
  }

  /** Responds to each command with the same number. */
  public static final class Forgetful implements Cluster {
    @Override
    public void start(Path folder) {}

    @Override
    public void command(byte[] command, Callback callback) {
      callback.counted(1);
    }

    @Override
    public void read(Callback callback) {
      callback.failed("cannot read");
    }

    @Override
    public void close() {}
  }

  @Test
  void wrongResponsesAreNotMeasured() {
    assertThatExceptionOfType(RuntimeException.class)
        .isThrownBy(() -> new ClusterConformance().check(Forgetful.class.getName()))
        .withMessageContaining("the counter was 1 twice");
    assertThatExceptionOfType(RuntimeException.class)
        .isThrownBy(() -> SHORT.reads(Forgetful.class.getName()))
        .withMessageContaining("cannot read");
  }

  /** Responds to the commands with the numbers from a first one on, and reads seven. */
  private static class Counter implements Cluster {
    private long next;

    Counter(long first) {
      next = first;
    }

    @Override
    public void start(Path folder) {}

    @Override
    public void command(byte[] command, Callback callback) {
      callback.counted(next++);
    }

    @Override
    public void read(Callback callback) {
      callback.counted(7);
    }

    @Override
    public void close() {}
  }

  /** Counts from 1, as it should. */
  public static final class Stale extends Counter {
    public Stale() {
      super(1);
    }
  }

  /** Counts from 0. */
  public static final class Early extends Counter {
    public Early() {
      super(0);
    }
  }

  /** Counts from 2, and so up to a number that no command has. */
  public static final class Late extends Counter {
    public Late() {
      super(2);
    }
  }

  @Test
  void clustersThatMiscountAreNotMeasured() {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(() -> new ClusterConformance().check(Stale.class.getName()))
        .withMessageContaining("reads 7 after 1000 commands");
    for (Class<?> wrong : List.of(Early.class, Late.class)) {
      assertThatExceptionOfType(RuntimeException.class)
          .isThrownBy(() -> new ClusterConformance().check(wrong.getName()))
          .withMessageContaining("is not between 1 and 1000");
    }
  }

  @Test
  void takeoverEndsWithACommitOfAnotherLeader() {
    Predicate<WritingMember.Commit> isNext = Takeover.Processes.isAfter(100, "a");

    assertThat(isNext).accepts(new WritingMember.Commit(1, 101, "b"));
    assertThat(isNext)
        .rejects(
            new WritingMember.Commit(1, 100, "b"),
            new WritingMember.Commit(1, 101, "a"),
            new WritingMember.Commit(1, 101, ""));
  }
}
