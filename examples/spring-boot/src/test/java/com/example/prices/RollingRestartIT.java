package com.example.prices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two instances run from the executable jar, and one of them is stopped under load. */
@Timeout(300)
class RollingRestartIT {
  private static final int SLOW_REQUESTS = 8;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Process> processes = new ArrayList<>();
  private final ExecutorService load = Executors.newCachedThreadPool();
  private final AtomicBoolean isOver = new AtomicBoolean();
  private final AtomicInteger served = new AtomicInteger();

  private record Instance(int httpPort, int rpcPort) {}

  @AfterEach
  void stop() {
    load.shutdownNow();
    processes.forEach(Process::destroyForcibly);
  }

  @Test
  void noRequestFailsWhileAnInstanceShutsDown() throws Exception {
    Instance staying = new Instance(freePort(), freePort());
    Instance leaving = new Instance(freePort(), freePort());
    String all = "localhost:" + staying.rpcPort + ",localhost:" + leaving.rpcPort;
    start(staying, all);
    Process stopped = start(leaving, all);
    for (Instance instance : List.of(staying, leaving)) {
      await()
          .atMost(Duration.ofMinutes(2))
          .ignoreExceptions()
          .until(() -> get(instance, "/actuator/health/ashlar").statusCode() == 200);
    }
    assertThat(Files.readString(log(leaving)))
        .contains("(v" + System.getProperty("boot.version") + ")");
    assertThat(get(staying, "/prices/tea").body()).isEqualTo("300");
    assertThat(get(staying, "/actuator/metrics/cache.size").body()).contains("\"value\":1.0");
    assertThat(get(staying, "/coupons/ada").statusCode()).isEqualTo(200);
    assertThat(get(staying, "/coupons/ada").statusCode()).isEqualTo(429);

    List<Future<?>> requests = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      requests.add(load.submit(() -> requestUntilOver(staying)));
    }
    awaitMoreRequests();
    for (int i = 0; i < SLOW_REQUESTS; i++) {
      requests.add(
          load.submit(
              () -> assertThat(get(leaving, "/quotes/tea?millis=6000").body()).isEqualTo("300")));
    }
    String inFlight = "/actuator/metrics/ashlar.resilience.bulkhead.inflight";
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> get(leaving, inFlight).body().contains("\"value\":" + SLOW_REQUESTS));

    stopped.destroy(); // SIGTERM
    stopped.waitFor();

    awaitMoreRequests();
    isOver.set(true);
    for (Future<?> request : requests) {
      request.get();
    }
    System.out.println(served + " requests, none failed");
  }

  private void awaitMoreRequests() {
    int before = served.get();
    while (served.get() <= before + 200) {
      int last = served.get();
      await("another response; see target/*.log")
          .atMost(Duration.ofMinutes(1))
          .until(() -> served.get() > last);
    }
  }

  private Void requestUntilOver(Instance instance) throws Exception {
    while (!isOver.get()) {
      assertThat(get(instance, "/quotes/tea?millis=20").body()).isEqualTo("300");
      served.incrementAndGet();
    }
    return null;
  }

  private HttpResponse<String> get(Instance instance, String path) throws Exception {
    URI uri = URI.create("http://localhost:" + instance.httpPort + path);
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  private Process start(Instance instance, String addresses) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "target/prices.jar",
                "--server.port=" + instance.httpPort,
                "--ashlar.rpc.server.port=" + instance.rpcPort,
                "--ashlar.rpc.clients.remote.addresses=" + addresses)
            .redirectErrorStream(true)
            .redirectOutput(log(instance).toFile())
            .start();
    processes.add(process);
    return process;
  }

  private static Path log(Instance instance) {
    return Path.of("target", instance.httpPort + ".log");
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}
