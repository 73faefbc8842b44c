package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.loadbalancer.HealthReason;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.spring.cloud.Server.Condition;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What holds for both gateways, and for the clients in an application with either of them. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class GatewayContract {
  CloudApplication application;

  abstract CloudApplication start(String... properties);

  @BeforeAll
  void startApplication() {
    // With round robin, each server is certain to get the calls that a test counts on.
    application =
        start("ashlar.spring-cloud.enabled=true", "ashlar.spring-cloud.policy=round-robin");
  }

  @BeforeEach
  void startServers() {
    application.balancer().setPolicy(Policies.roundRobin());
    // No ejection ends while a test counts the calls that fail, however slow the machine is.
    application.balancer().setBreaker(breaker -> breaker.openWait(Duration.ofHours(1)));
    application.startServers(5);
  }

  @AfterAll
  void stopApplication() {
    application.close();
  }

  @ParameterizedTest
  @EnumSource
  void ejectsADeadServerAndOneThatRespondsWith503(Client client) {
    Server dead = application.servers.get(0);
    Server unavailable = application.servers.get(1);
    dead.become(Condition.DEAD);
    unavailable.become(Condition.UNAVAILABLE);

    int failures = client.failuresOf(100, application);

    assertThat(failures).as("five calls to each; Spring's default fails 40").isEqualTo(10);
    assertThat(application.member(dead).health()).isEqualTo(HealthState.UNHEALTHY);
    assertThat(application.member(unavailable).health()).isEqualTo(HealthState.UNHEALTHY);
    application.awaitOpenLeases(0);
  }

  @ParameterizedTest
  @EnumSource
  void timeoutCountsAgainstTheServer(Client client) {
    application.startServers(1);
    application.servers.get(0).become(Condition.HANGING);

    assertThat(client.succeeds(application)).isFalse();

    assertThat(failedCalls()).isEqualTo(1);
    application.awaitOpenLeases(0);
  }

  @ParameterizedTest
  @EnumSource
  void defaultPolicyAvoidsOneOfTwoServersThatReturnsErrors(Client client) {
    application.balancer().setPolicy(Policies.peakEwma());
    for (Condition condition : List.of(Condition.BROKEN, Condition.EMPTY)) {
      application.startServers(2);
      Server broken = application.servers.get(0);
      broken.become(condition);

      int failures = client.failuresOf(100, application);

      assertThat(failures)
          .as(
              "Spring's default fails 50; %s has %s",
              condition, application.member(broken).totals())
          .isLessThan(25);
      application.awaitOpenLeases(0);
      assertThat(application.member(broken).totals().errorReplies()).isEqualTo(failures);
      assertThat(application.member(broken).health()).isEqualTo(HealthState.HEALTHY);
    }
  }

  @Test
  void retryTriesEveryServerBeforeItRepeatsOne() {
    application.balancer().setPolicy(Policies.peakEwma());
    application.startServers(11);
    assertThat(Client.get(application.uri("/retried/bug"))).isEqualTo(500);
    assertThat(application.servers).allSatisfy(server -> assertThat(server.requests).hasValue(1));

    application.startServers(2);
    assertThat(Client.get(application.uri("/retried/bug"))).isEqualTo(500);
    assertThat(requests()).isEqualTo(11);
  }

  @Test
  void noRetriedCallFailsWhenOneServerIsKilledAndRestartedAndThenTheOtherStops() {
    application.balancer().setPolicy(Policies.peakEwma());
    application.balancer().setBreaker(UnaryOperator.identity());
    application.startServers(2);
    Server first = application.servers.get(0);
    Server second = application.servers.get(1);
    AtomicBoolean isDone = new AtomicBoolean();
    Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    CompletableFuture<Void> load =
        CompletableFuture.runAsync(() -> {
          while (!isDone.get()) {
            statuses.add(Client.get(application.uri("/retried-thrice/items")));
          }
        });
    try {
      await().until(() -> first.requests.get() > 10);
      first.become(Condition.DEAD);
      await()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> application.member(first).has(HealthReason.EJECTED));
      first.become(Condition.HEALTHY);
      // The running call may have tried the first server while it was dead, and needs the second.
      int beforeRestart = statuses.size();
      await().pollInterval(Duration.ofMillis(1)).until(() -> statuses.size() > beforeRestart);
      second.stopGracefully();
      int before = statuses.size();
      await().until(() -> statuses.size() > before + 50);
    } finally {
      isDone.set(true);
    }

    load.join();
    assertThat(statuses).containsOnly(200);
  }

  @Test
  void uploadsEjectADeadServer() {
    application.servers.get(0).become(Condition.DEAD);
    HttpRequest upload =
        HttpRequest.newBuilder(application.uri("/shop/items"))
            .POST(BodyPublishers.ofString("tea"))
            .build();

    assertThat(IntStream.range(0, 100).filter(i -> Client.send(upload) != 200)).hasSize(5);
  }

  /** Fails if the upload is not watched: one client then gets all five servers ejected. */
  @Test
  void abortedUploadsDoNotCountAgainstAServer() throws IOException {
    for (int i = 0; i < 200; i++) {
      try (HalfSentUpload upload = startUpload()) {
        if (i % 2 == 0) {
          upload.resetOnClose();
        }
      }
    }

    application.awaitOpenLeases(0);
    assertThat(failedCalls()).isZero();
    assertThat(Client.GATEWAY.failuresOf(50, application)).isZero();
  }

  @Test
  @SuppressWarnings("try") // the upload only has to stay open
  void stalledUploadDoesNotCountAgainstAServer() throws IOException {
    try (HalfSentUpload upload = startUpload()) {
      waitFor(CloudApplication.TIMEOUT.plusMillis(500));
    }

    application.awaitOpenLeases(0);
    assertThat(failedCalls()).isZero();
    assertThat(application.members())
        .allMatch(member -> member.latencyNanos() < CloudApplication.TIMEOUT.toNanos() / 2.0);
  }

  @Test
  void slowUploadDoesNotMakeItsServerLookSlow() throws IOException {
    application.startServers(1);
    Duration pause = CloudApplication.TIMEOUT.dividedBy(2);
    long start = System.nanoTime();

    try (HalfSentUpload upload = startUpload()) {
      waitFor(pause);
      assertThat(upload.finish()).contains("200");
    }

    long elapsed = System.nanoTime() - start;
    assertThat(application.members().get(0).totals().latencyNanos())
        .isBetween(1L, elapsed - pause.toNanos() / 2);
  }

  @Test
  void requestThatFailsOnEveryServerEjectsNone() {
    for (int i = 0; i < 100; i++) {
      assertThat(Client.get(application.uri("/shop/bug"))).isEqualTo(500);
    }

    assertThat(application.members())
        .allSatisfy(member -> {
          assertThat(member.health()).isEqualTo(HealthState.HEALTHY);
          assertThat(member.totals().succeeded()).isZero();
        });
  }

  @Test
  void leaseOfAStreamedResponseEndsWithItsHeaders() throws Exception {
    HttpRequest events = HttpRequest.newBuilder(application.uri("/shop/events")).build();

    try (InputStream stream = Client.HTTP.send(events, BodyHandlers.ofInputStream()).body()) {
      assertThat(stream.readNBytes(11)).asString().isEqualTo("data: first");
      application.awaitOpenLeases(0);
    }

    assertThat(failedCalls()).isZero();
  }

  @Test
  void followsTheRegistryAndKeepsTheHistoryOfTheRemainingServers() {
    assertThat(Client.GATEWAY.failuresOf(10, application)).isZero();
    Member remaining = application.member(application.servers.get(1));

    application.servers.remove(0).close();
    Server joined = new Server();
    application.servers.add(joined);

    assertThat(Client.GATEWAY.failuresOf(20, application)).isZero();
    assertThat(joined.requests).hasPositiveValue();
    assertThat(application.members()).hasSize(5).contains(remaining);
  }

  /** Returns after the gateway has chosen a server. */
  HalfSentUpload startUpload() throws IOException {
    application.awaitOpenLeases(0);
    HalfSentUpload upload = new HalfSentUpload(application.uri("/shop/items"));
    application.awaitOpenLeases(1);
    return upload;
  }

  /** Plays a slow client. */
  static void waitFor(Duration pause) {
    await().pollDelay(pause).until(() -> true);
  }

  int requests() {
    return application.servers.stream().mapToInt(server -> server.requests.get()).sum();
  }

  long failedCalls() {
    return application.members().stream().mapToLong(member -> member.totals().failed()).sum();
  }
}
