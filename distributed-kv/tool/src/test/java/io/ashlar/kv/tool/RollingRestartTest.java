package io.ashlar.kv.tool;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvClient;
import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deployment of three server processes, which get SIGTERM one by one under a client's load. */
@Tag("long")
class RollingRestartTest {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final int COUNTERS = 8;
  private static final int CALLERS = 16;
  private static final int CALLS_BETWEEN_RESTARTS = 300;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;

  private final String members =
      NAMES.stream().map(name -> name + "=localhost:" + FreePorts.next()).collect(joining(","));
  private final List<Integer> httpPorts = NAMES.stream().map(name -> FreePorts.next()).toList();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, ChildJvm> servers = new HashMap<>();
  private final List<Thread> callers = new ArrayList<>();
  private final AtomicLongArray acknowledged = new AtomicLongArray(COUNTERS);
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean isCalling = true;

  @AfterEach
  void stop() {
    isCalling = false;
    servers.values().forEach(ChildJvm::close);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failsNoIncrementAndKeepsTheCountersExact(boolean isOnDisk) throws Exception {
    for (String name : NAMES) {
      start(name, isOnDisk);
    }
    NAMES.forEach(this::awaitServing);
    try (KvClient client = KvClient.connect(Cluster.ofClient(members))) {
      ConditionalBucket<Integer, Long> counters =
          client.conditionalBucket("counters", Integer.class, Long.class);
      IntStream.range(0, CALLERS).forEach(caller -> startCaller(counters, caller % COUNTERS));

      for (String name : NAMES) {
        awaitMoreCalls();
        servers.get(name).terminate();
        servers.get(name).awaitExit();
        start(name, isOnDisk);
        awaitServing(name);
      }
      awaitMoreCalls();
      isCalling = false;
      for (Thread caller : callers) {
        caller.join();
      }

      assertThat(failures).isEmpty();
      for (int key = 0; key < COUNTERS; key++) {
        assertThat(counters.get(key)).isEqualTo(acknowledged.get(key));
      }
      System.out.println(totalCalls() + " increments, and none has failed");
    }
  }

  private void start(String name, boolean isOnDisk) throws IOException {
    Path config =
        Files.write(
            directory.resolve(name + ".properties"),
            List.of(
                "self=" + name,
                "members=" + members,
                "directory="
                    + (isOnDisk ? directory.resolve(name).toString().replace('\\', '/') : "none"),
                "http=localhost:" + httpPortOf(name)));
    servers.put(
        name,
        ChildJvm.builder(KvTool.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m")
            .arguments("server", "--config", config.toString())
            .timeLimit(Duration.ofMinutes(10))
            .start());
  }

  private int httpPortOf(String name) {
    return httpPorts.get(NAMES.indexOf(name));
  }

  private void awaitServing(String name) {
    URI uri = URI.create("http://localhost:" + httpPortOf(name) + "/health");
    HttpRequest request = HttpRequest.newBuilder(uri).build();
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() ->
            http.send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .startsWith(name + " is serving"));
  }

  private void startCaller(ConditionalBucket<Integer, Long> counters, int key) {
    Thread caller =
        new Thread(() -> {
          while (isCalling && failures.isEmpty()) {
            try {
              counters.update(key, old -> old == null ? 1 : old + 1);
              acknowledged.incrementAndGet(key);
            } catch (RuntimeException e) {
              failures.add(e);
            }
          }
        });
    callers.add(caller);
    caller.start();
  }

  private void awaitMoreCalls() {
    long goal = totalCalls() + CALLS_BETWEEN_RESTARTS;
    await().atMost(PATIENCE).until(() -> totalCalls() >= goal || !failures.isEmpty());
  }

  private long totalCalls() {
    return IntStream.range(0, COUNTERS).mapToLong(acknowledged::get).sum();
  }
}
