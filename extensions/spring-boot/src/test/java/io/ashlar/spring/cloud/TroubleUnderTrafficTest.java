package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.loadbalancer.Member;
import io.ashlar.spring.cloud.Server.Condition;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;

/**
 * All kinds of clients call five servers without a pause, while other clients cancel calls and
 * abort uploads. Meanwhile each kind of trouble strikes one server. The policy is the default one.
 */
@Tag("long")
@Timeout(600)
class TroubleUnderTrafficTest {
  private static final int CALLS_PER_PHASE = 1_000;

  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final AtomicInteger slowCalls = new AtomicInteger();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> callers = new ArrayList<>();
  private volatile boolean isOver;

  @Seeds(value = 2, longTier = 1)
  void leavesNoLeaseOpenAndNoHealthyServerIdle(long seed) throws Exception {
    Random random = new Random(seed);
    try (CloudApplication application =
        CloudApplication.reactive(
            "ashlar.spring-cloud.enabled=true",
            "ashlar.spring-cloud.health.open-wait=2s",
            // Spring Cloud's retrying filter, which starts several leases for one request.
            "spring.cloud.loadbalancer.retry.enabled=true")) {
      application.startServers(5);
      try {
        startCallers(application, random);
        awaitPhase();
        failures.set(0);
        slowCalls.set(0);
        int callsBefore = calls.get();

        causeTrouble(application.servers, random);

        // Round robin would fail or delay a fifth of the calls in four phases of five.
        int callsInTrouble = calls.get() - callsBefore;
        System.out.printf("%d calls, %s failed, %s slow%n", callsInTrouble, failures, slowCalls);
        assertThat(failures).hasValueBetween(1, callsInTrouble / 25);
        assertThat(slowCalls).hasValueBetween(1, callsInTrouble / 25);
        awaitCallsToEveryServer(application.servers);
      } finally {
        isOver = true;
        threads.shutdown();
      }
      for (Future<?> caller : callers) {
        caller.get();
      }

      application.awaitOpenLeases(0);
      assertThat(application.members().stream().mapToLong(Member::cancelled).sum()).isPositive();
    }
  }

  private void startCallers(CloudApplication application, Random random) {
    for (Client client : Client.values()) {
      repeat(() -> {
        long start = System.nanoTime();
        if (!client.succeeds(application)) {
          failures.incrementAndGet();
        }
        if (System.nanoTime() - start >= Duration.ofMillis(300).toNanos()) {
          slowCalls.incrementAndGet();
        }
        return calls.incrementAndGet();
      });
    }
    for (Client client : List.of(Client.GATEWAY, Client.WEB_CLIENT)) {
      Random own = new Random(random.nextLong());
      repeat(() ->
          client
              .reactiveCall(application)
              .timeout(Duration.ofNanos(own.nextInt(8_000_000)))
              .onErrorComplete()
              .then(Mono.delay(Duration.ofMillis(20)))
              .block());
    }
    repeat(() -> {
      try (HalfSentUpload upload = new HalfSentUpload(application.uri("/shop/items"))) {
        upload.resetOnClose();
        return Mono.delay(Duration.ofMillis(20)).block();
      }
    });
  }

  private void repeat(Callable<?> call) {
    callers.add(
        threads.submit(() -> {
          while (!isOver) {
            call.call();
          }
          return null;
        }));
  }

  private void causeTrouble(List<Server> servers, Random random) {
    List<Condition> troubles =
        new ArrayList<>(
            List.of(Condition.SLOW, Condition.HANGING, Condition.UNAVAILABLE, Condition.DEAD));
    Collections.shuffle(troubles, random);
    List<Server> victims = new ArrayList<>(servers);
    Collections.shuffle(victims, random);
    for (Condition trouble : troubles) {
      Server victim = victims.remove(0);
      victim.become(trouble);
      awaitPhase();
      victim.become(Condition.HEALTHY);
    }
    try (Server leaving = victims.remove(0)) {
      servers.remove(leaving);
      servers.add(new Server());
      awaitPhase();
    }
  }

  /** Waits for a phase in which each server gets at least a quarter of an equal share. */
  private void awaitCallsToEveryServer(List<Server> servers) {
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          servers.forEach(server -> server.requests.set(0));
          failures.set(0);
          awaitPhase();
          assertThat(failures).hasValue(0);
          assertThat(servers).allMatch(server -> server.requests.get() > CALLS_PER_PHASE / 20);
        });
  }

  private void awaitPhase() {
    int end = calls.get() + CALLS_PER_PHASE;
    await().atMost(Duration.ofMinutes(2)).until(() -> calls.get() >= end);
  }
}
