package io.ashlar.benchmarks.suites.coordination;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.CheckedInTheCount;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.benchmarks.harness.servers.SharedServers;
import io.ashlar.benchmarks.harness.servers.WithServers;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The cases of the coordination module. Clients are outside the processes of the servers. */
public final class CoordinationSuite {
  private static final String NAME = "coordination";
  private static final String PACKAGE = CoordinationSuite.class.getPackageName();
  private static final SharedServers SERVERS = new SharedServers(NAME, PACKAGE + ".Servers");

  private CoordinationSuite() {}

  static boolean hasConsul() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "consul")));
  }

  /** The suite, with the versions that are on the class paths of its forks. */
  public static Suite suite(Versions versions) {
    String version = versions.of(NAME, "ashlar", "ashlar-coordination");
    Optional<String> noConsul =
        hasConsul() ? Optional.empty() : Optional.of("consul is not installed: put it on the PATH");
    Contender ours =
        new Contender(
            Subject.ours("ashlar", "Ashlar, three members", version),
            PACKAGE + ".Backend$Raft",
            "ashlar");
    Contender curator =
        new Contender(
            Subject.peer(
                "curator",
                "Curator on three ZooKeeper servers",
                versions.of(NAME, "curator", "curator-recipes")),
            PACKAGE + ".CuratorMutex",
            "curator");
    Contender consul =
        new Contender(
            Subject.peer("consul", "three Consul servers, through Ashlar's client", "installed"),
            PACKAGE + ".Backend$Consul",
            "ashlar",
            noConsul);
    Contender zooKeeper =
        new Contender(
            Subject.mode("zookeeper", "Ashlar's lock on three ZooKeeper servers", version),
            PACKAGE + ".CuratorMutex$WithToken",
            "curator");
    Contender redis =
        new Contender(
            Subject.mode("redis", "Ashlar's lock on one Redis server, no fsync", version),
            PACKAGE + ".Backend$Redis",
            "ashlar");
    Metric rate = Metric.higherIsBetter("rate", "ops/s");
    Metric median = Metric.lowerIsBetter("p50", "ms");
    Metric tail = Metric.lowerIsBetter("p99", "ms");
    List<Case> cases =
        List.of(
            count(
                "lock",
                "lock and unlock, one client, closed loop",
                "Locking$Alone",
                List.of(rate, median, tail),
                ours,
                curator,
                zooKeeper,
                consul,
                redis),
            count(
                "lock-64",
                "lock and unlock, 64 clients on one lock, closed loop",
                "Locking$Contended",
                List.of(rate),
                ours,
                curator),
            count(
                "registration",
                "from a registration until 100 watchers know it",
                "Propagation",
                List.of(tail, median),
                ours,
                consul));
    return new Suite(
        NAME,
        "locks and a service registry on three servers, each write synced",
        cases,
        "lock",
        Set.of());
  }

  private static Case count(
      String name, String title, String workload, List<Metric> metrics, Contender... contenders) {
    String runner = PACKAGE + "." + workload;
    return new WithServers(
        SERVERS,
        new CountCase(
            NAME,
            name,
            title,
            runner,
            CheckedInTheCount.class.getName(),
            "fork",
            List.of(),
            metrics,
            List.of(contenders)));
  }
}
