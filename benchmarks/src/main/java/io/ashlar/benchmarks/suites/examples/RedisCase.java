package io.ashlar.benchmarks.suites.examples;

import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The small Redis and the real one, both driven by {@code redis-benchmark}. */
final class RedisCase extends ExampleCase {
  private static final Subject REAL = Subject.peer("redis-server", "redis-server", "installed");
  private static final int REQUESTS = 80_000;

  RedisCase(Path folder) {
    super(folder);
  }

  @Override
  public String name() {
    return "redis";
  }

  @Override
  public String title() {
    return "SET and GET of 100 bytes on 100,000 keys, 50 connections, closed loop, snapshots on both sides";
  }

  @Override
  public List<Subject> subjects() {
    return List.of(OURS, REAL);
  }

  @Override
  public List<Metric> metrics() {
    Stream<Metric> rates =
        Stream.of("set", "get", "set-pipelined", "get-pipelined")
            .map(name -> Metric.higherIsBetter(name, "ops/s"));
    return Stream.concat(rates, Stream.of(ExamplesSuite.START)).toList();
  }

  @Override
  public Optional<String> missing() {
    List<String> path =
        List.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1));
    return Stream.of("redis-server", "redis-benchmark", "redis-cli")
        .filter(
            name -> path.stream().noneMatch(folder -> Files.isExecutable(Path.of(folder, name))))
        .findFirst()
        .map(name -> name + " is not installed: put it on the PATH");
  }

  @Override
  Map<String, Double> run(Subject subject, Session session) throws IOException {
    try (Prompt server =
        subject.equals(REAL)
            ? new Prompt(
                tool(
                    "redis-server",
                    "--dir " + session.scratch() + " --shutdown-on-sigterm nosave --port " + PORT))
            : start(session, Map.of("PERSISTENCE", "snapshot"))) {
      Object unused = server.await("is ready|Ready to accept");
      try (Prompt cli = new Prompt(tool("redis-cli", "-p " + PORT + " ping"))) {
        unused = cli.await("PONG");
      }
      Map<String, Double> values = new HashMap<>(Map.of("start", server.secondsSinceStart()));
      for (int run = 0; run < 2; run++) { // The first run is the warm-up.
        load(values, "-pipelined", 16, 6 * REQUESTS);
        load(values, "", 1, REQUESTS);
      }
      return values;
    }
  }

  private static void load(Map<String, Double> values, String suffix, int pipeline, int requests)
      throws IOException {
    String options =
        "-p %s -t set,get -c 50 -d 100 -r 100000 --csv -P %s -n %s"
            .formatted(PORT, pipeline, requests);
    try (Prompt client = new Prompt(tool("redis-benchmark", options))) {
      values.put("set" + suffix, client.awaitNumber("\"SET\",\"([0-9.]+)\""));
      values.put("get" + suffix, client.awaitNumber("\"GET\",\"([0-9.]+)\""));
    }
  }

  private static ProcessBuilder tool(String name, String options) {
    return new ProcessBuilder((name + " " + options).split(" ", -1));
  }
}
