package io.ashlar.benchmarks.suites.sharding;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.benchmarks.harness.servers.SharedServers;
import io.ashlar.benchmarks.harness.servers.WithServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The cases of the sharding module. */
public final class ShardingSuite {
  private static final String NAME = "sharding";
  private static final String PREFIX = ShardingSuite.class.getPackageName() + ".";
  private static final SharedServers SERVERS = new SharedServers(NAME, PREFIX + "Orders");

  private ShardingSuite() {}

  /** The suite, with the versions that are on the class paths of its forks. */
  public static Suite suite(Versions versions) {
    Subject ours = Subject.ours("ashlar", "Ashlar", versions.of(NAME, "ashlar", "ashlar-sharding"));
    String driver = versions.of(NAME, "ashlar", "postgresql");
    Subject sphere =
        Subject.peer(
            "shardingsphere",
            "ShardingSphere-JDBC",
            versions.of(NAME, "shardingsphere", "shardingsphere-jdbc"));
    List<Case> cases =
        List.of(
            measure(
                "point-read",
                "one row by its key, four shards, one thread",
                List.of(Metric.higherIsBetter("rate", "ops/s")),
                Map.entry(ours, "PointRead$Routed"),
                Map.entry(
                    Subject.limit("driver", "the driver with the same pools", driver),
                    "PointRead$Direct"),
                Map.entry(sphere, "PointRead$ShardingSphere")),
            measure(
                "newest",
                "the ten newest of a million orders on four shards, without and with an index",
                List.of(
                    Metric.higherIsBetter("scan", "ops/s"),
                    Metric.higherIsBetter("indexed", "ops/s")),
                Map.entry(ours, "Newest$Sharded"),
                Map.entry(Subject.peer("one-database", "one database", driver), "Newest$Whole")),
            measure(
                "fifth-shard",
                "a fifth shard joins a million orders under load",
                List.of(
                    Metric.lowerIsBetter("failed", "requests"),
                    Metric.lowerIsBetter("pause", "ms"),
                    Metric.lowerIsBetter("slowest", "ms"),
                    Metric.lowerIsBetter("duration", "s")),
                Map.entry(ours, "FifthShard")));
    return new Suite(
        NAME, "one data source over many PostgreSQL databases", cases, "point-read", Set.of());
  }

  @SafeVarargs
  private static Case measure(
      String name, String title, List<Metric> metrics, Map.Entry<Subject, String>... trials) {
    List<Contender> contenders = new ArrayList<>();
    for (Map.Entry<Subject, String> trial : trials) {
      String library = trial.getValue().endsWith("ShardingSphere") ? "shardingsphere" : "ashlar";
      contenders.add(new Contender(trial.getKey(), PREFIX + trial.getValue(), library));
    }
    String runner = PREFIX + "Trial$Runner";
    return new WithServers(
        SERVERS,
        new CountCase(NAME, name, title, runner, runner, "fork", List.of(), metrics, contenders));
  }
}
