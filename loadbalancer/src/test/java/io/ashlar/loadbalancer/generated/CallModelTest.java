package io.ashlar.loadbalancer.generated;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.conventions.Prerequisites;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointCall;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.HealthReason;
import io.ashlar.loadbalancer.Internals;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.health.ActiveChecks;
import io.ashlar.loadbalancer.health.HealthProbe;
import io.ashlar.loadbalancer.health.HttpProbe;
import io.ashlar.loadbalancer.health.TcpProbe;
import io.ashlar.loadbalancer.policy.LoadProbe;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Hedge;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Follows single calls, keys and probes through balancers with random endpoints and policies.
 * {@link BalancerModelTest} checks which endpoints serve, and this test what they get.
 */
@Tag("generated")
class CallModelTest {
  private static final List<String> POLICIES = List.copyOf(Policies.names());

  private static final Queue<String> DRAWN = new ConcurrentLinkedQueue<>();

  private final Simulation simulation = Simulation.of(1);
  private final EndpointFeed feed = new EndpointFeed(List.of());

  @AfterAll
  static void drewEveryPolicy() {
    if (DRAWN.size() >= 500) {
      assertThat(DRAWN).containsAll(POLICIES);
    }
  }

  private LoadBalancerBuilder builder(SeededRandom random, String policy) {
    DRAWN.add(policy);
    return LoadBalancer.builder()
        .source(feed)
        .policy(Policies.named(policy))
        .ticker(simulation.ticker())
        .scheduler(simulation.executor())
        .random(() -> random);
  }

  private static String anyOf(SeededRandom random, List<String> names) {
    return names.get(random.nextInt(names.size()));
  }

  private static Endpoint endpoint(int number) {
    return Endpoint.of("10.0.0." + number + ":80", "10.0.0." + number, 80);
  }

  private static List<Endpoint> endpoints(int count) {
    return IntStream.range(0, count).mapToObj(CallModelTest::endpoint).toList();
  }

  private static List<Endpoint> weighted(SeededRandom random, int count) {
    return endpoints(count).stream().map(each -> each.withWeight(random.nextInt(1, 6))).toList();
  }

  private Retry retry(int attempts) {
    return Retry.builder()
        .maxAttempts(attempts)
        .withoutBudget()
        .backoff(Backoff.fixed(Duration.ZERO))
        .scheduler(simulation.executor())
        .build();
  }

  private enum CallStyle {
    BLOCKING,
    BLOCKING_WITH_KEY,
    ASYNC,
    ASYNC_WITH_KEY
  }

  private enum Repetition {
    RETRY,
    NESTED_RETRIES,
    HEDGE
  }

  @Seeds(100)
  void onlyLaterAttemptsAvoidEndpoints(SeededRandom random) {
    feed.publish(
        List.of(
            endpoint(0),
            endpoint(1).withPriority(1),
            endpoint(2).withPriority(2),
            endpoint(3).withPriority(3)));
    LoadBalancer balancer = builder(random, anyOf(random, POLICIES)).withoutBreaker().build();
    LoadBalancer other = builder(random, anyOf(random, POLICIES)).build();
    Repetition kind = Choices.sample(random, Repetition.class);
    Guard guard =
        switch (kind) {
          case RETRY -> retry(4);
          case NESTED_RETRIES -> retry(2).around(retry(2));
          case HEDGE ->
              Hedge.builder(simulation.executor())
                  .maxAttempts(4)
                  .after(Duration.ofMillis(1))
                  .build();
        };
    int callsPerAttempt = random.nextInt(1, 4);
    List<Integer> priorities = new ArrayList<>();
    Runnable attempt =
        () -> {
          for (int i = 0; i < callsPerAttempt; i++) {
            String key = "user " + random.nextInt(100);
            priorities.add(
                switch (Choices.sample(random, CallStyle.class)) {
                  case BLOCKING -> balancer.call(Endpoint::priority);
                  case BLOCKING_WITH_KEY -> balancer.call(key, Endpoint::priority);
                  case ASYNC -> balancer.callAsync(each -> completedFuture(each.priority())).join();
                  case ASYNC_WITH_KEY ->
                      balancer.callAsync(key, each -> completedFuture(each.priority())).join();
                });
          }
          if (priorities.size() == 4 * callsPerAttempt) {
            priorities.add(other.call(Endpoint::priority));
          }
        };

    if (kind != Repetition.HEDGE && random.nextBoolean()) {
      catchThrowable(() ->
          guard.run(() -> {
            attempt.run();
            throw new IOException("reset");
          }));
    } else {
      guard.callAsync(() -> {
        attempt.run();
        return kind != Repetition.HEDGE
            ? failedFuture(new IOException("reset"))
            : new CompletableFuture<>();
      });
      simulation.runFor(Duration.ofSeconds(1));
    }

    List<Integer> expected = new ArrayList<>();
    IntStream.range(0, 4)
        .forEach(tier -> expected.addAll(Collections.nCopies(callsPerAttempt, tier)));
    expected.add(0);
    assertThat(priorities).isEqualTo(expected);
    assertThat(balancer.call(Endpoint::priority)).isZero();
  }

  /** A retry with a key must not go to the same dead owner in every attempt. */
  @Seeds(50)
  void keyedRetryVisitsTheSuccessiveOwnersOfItsKey(SeededRandom random) {
    feed.publish(weighted(random, 4));
    String policy = anyOf(random, List.of("ring", "rendezvous"));
    LoadBalancer balancer = builder(random, policy).build();
    String key = "user " + random.nextInt();
    List<String> tried = new ArrayList<>();
    EndpointCall<CompletableFuture<Integer>, IOException> refused =
        endpoint -> {
          tried.add(endpoint.id());
          throw new IOException("refused");
        };

    if (random.nextBoolean()) {
      catchThrowable(() -> retry(5).call(() -> balancer.call(key, refused)));
    } else {
      retry(5).callAsync(() -> balancer.callAsync(key, refused));
      simulation.runFor(Duration.ofSeconds(1));
    }

    assertThat(tried).hasSize(5).last().as("after all were tried").isEqualTo(tried.get(0));
    for (String id : tried.subList(0, 4)) {
      assertThat(balancer.pick(balancer.hash(key)).endpoint().id()).isEqualTo(id);
      balancer.drain(id);
    }
  }

  private enum Ending {
    THROWS,
    THROWS_IN_ASYNC_CALL,
    FAILS_AFTER_CANCELLATION,
    FAILS_LATE
  }

  @Seeds(100)
  void callCountsAsRunningUntilItsWorkEnds(SeededRandom random) {
    feed.publish(endpoints(1));
    LoadBalancer balancer = builder(random, anyOf(random, POLICIES)).build();
    Member member = balancer.pick();
    boolean isLimited = random.nextBoolean();
    Guard guard =
        isLimited
            ? TimeLimiter.builder(Duration.ofSeconds(1))
                .inCallerThread()
                .ticker(simulation.ticker())
                .scheduler(simulation.executor())
                .build()
            : Guard.none();
    int failed = 0;
    for (int i = 0; i < 12; i++) {
      Throwable own = random.nextBoolean() ? new IOException("reset") : new LinkageError("broken");
      EndpointCall<CompletableFuture<Integer>, IOException> throwing =
          endpoint -> {
            if (own instanceof IOException checked) {
              throw checked;
            }
            throw (Error) own;
          };
      Ending kind = Choices.sample(random, Ending.class);
      if (kind == Ending.THROWS) {
        assertThat(catchThrowable(() -> guard.call(() -> balancer.call(throwing)))).isSameAs(own);
      } else if (kind == Ending.THROWS_IN_ASYNC_CALL) {
        assertThat(guard.callAsync(() -> balancer.callAsync(throwing))).isCompletedExceptionally();
      } else {
        CompletableFuture<Integer> work = new CompletableFuture<>();
        CompletableFuture<Integer> response =
            guard.callAsync(() -> balancer.callAsync(any -> work));
        if (kind == Ending.FAILS_AFTER_CANCELLATION) {
          response.cancel(true);
        }
        // The endpoint leaves the list for a moment, and the policy changes.
        feed.publish(List.of());
        balancer.setPolicy(Policies.named(anyOf(random, POLICIES)));
        feed.publish(List.of(endpoint(1)));
        feed.publish(List.of(endpoint(0).withWeight(random.nextInt(1, 4))));
        simulation.runFor(Duration.ofSeconds(2));
        assertThat(balancer.pick().inFlight()).isEqualTo(1);
        assertThat(member.totals().failed()).isEqualTo(failed + (isLimited ? 1 : 0));
        work.completeExceptionally(own);
      }
      failed +=
          Outcome.of(own).isFailure()
                  || ((kind == Ending.FAILS_AFTER_CANCELLATION || kind == Ending.FAILS_LATE)
                      && isLimited)
              ? 1
              : 0;
      assertThat(member.inFlight()).isZero();
      assertThat(member.totals().failed()).isEqualTo(failed);
    }
  }

  /** The marker must cancel the request, and not only the balancer's own future. */
  @Seeds(20)
  void cancellableReachesTheWorkThroughTheBalancer(SeededRandom random) {
    feed.publish(endpoints(1));
    LoadBalancer balancer = builder(random, anyOf(random, POLICIES)).build();
    Guard limiter =
        TimeLimiter.builder(Duration.ofSeconds(1))
            .ticker(simulation.ticker())
            .scheduler(simulation.executor())
            .build();
    Guard inner = random.nextBoolean() ? retry(2) : Guard.none();
    CompletableFuture<Integer> work = new CompletableFuture<>();
    boolean timesOut = random.nextBoolean();

    CompletableFuture<Integer> response =
        limiter.callAsync(
            Call.cancellable(() -> inner.callAsync(() -> balancer.callAsync(any -> work))));
    if (timesOut) {
      simulation.runFor(Duration.ofSeconds(2));
    } else {
      response.cancel(true);
    }

    assertThat(work).isCancelled();
    assertThat(balancer.pick().inFlight()).isZero();
    assertThat(balancer.pick().totals().failed()).isEqualTo(timesOut ? 1 : 0);
  }

  /** The servers are half loaded, and reject what exceeds their capacity. */
  @Seeds(8)
  void panicEndsWithThePartition(SeededRandom random) {
    feed.publish(endpoints(10));
    AtomicLong nanos = new AtomicLong();
    LoadBalancer balancer =
        builder(random, anyOf(random, List.of("peak-ewma", "round-robin", "random")))
            .ticker(nanos::get)
            .build();
    double[] tokens = new double[10];
    int partition = random.nextInt(500, 5_000);
    int lastCallInPanic = 0;
    for (int call = 0; call < partition + 500; call++) {
      nanos.addAndGet(2_000_000);
      Arrays.setAll(tokens, server -> Math.min(10, tokens[server] + 0.2));
      Lease lease = balancer.lease();
      int server = lease.endpoint().id().charAt("10.0.0.".length()) - '0';
      boolean succeeds = call >= partition && tokens[server] >= 1;
      tokens[server] -= succeeds ? 1 : 0;
      lease.close(succeeds ? Outcome.SUCCESS : Outcome.FAILURE);
      lastCallInPanic = balancer.snapshot().isPanic() ? call : lastCallInPanic;
    }

    // Whenever an ejection ends, the panic pauses for a few calls, until that probe has failed.
    assertThat(lastCallInPanic).isGreaterThan(partition - 20);
    assertThat(balancer.snapshot().isPanic()).isFalse();
    assertThat(balancer.snapshot().availableCount()).isGreaterThanOrEqualTo(8);
  }

  @Seeds(30)
  void ejectionsGrowByATenthUpToThirtySecondsWhileBackupsTakeTheCalls(SeededRandom random) {
    feed.publish(
        List.of(
            endpoint(0), endpoint(1).withPriority(1).withWeight(9), endpoint(2).withPriority(1)));
    LoadBalancer balancer = builder(random, anyOf(random, POLICIES)).build();
    for (int i = 0; i < 5; i++) {
      balancer.lease().close(Outcome.FAILURE);
    }
    for (int ejection = 0; ejection < 40; ejection++) {
      double seconds = Math.min(Math.pow(1.1, ejection), 30);
      // Jitter shortens an ejection by up to a fifth, and health is evaluated every 100 ms.
      simulation.runFor(Duration.ofMillis((long) (790 * seconds)));
      balancer.lease().close(Outcome.SUCCESS);
      assertThat(balancer.pick().endpoint().priority()).isEqualTo(1);
      simulation.runFor(Duration.ofMillis((long) (210 * seconds) + 200));
      Lease probe = balancer.lease();
      assertThat(probe.endpoint().priority()).isZero();
      assertThat(shares(balancer, 200).get(endpoint(1).id())).isBetween(150, 199);
      probe.close(Outcome.FAILURE);
    }
  }

  private static Map<String, Integer> shares(LoadBalancer balancer, int calls) {
    Map<String, Integer> shares = new HashMap<>();
    for (int i = 0; i < calls; i++) {
      Lease lease = balancer.lease();
      lease.close(Outcome.SUCCESS);
      shares.merge(lease.endpoint().id(), 1, Integer::sum);
    }
    return shares;
  }

  @Seeds(30)
  void sharesFollowWeightsAndSlowStart(SeededRandom random) {
    List<Endpoint> listed = weighted(random, random.nextInt(2, 5));
    feed.publish(listed.subList(1, listed.size()));
    String policy =
        anyOf(
            random,
            List.of("random", "smooth-weighted-round-robin", "interleaved-weighted-round-robin"));
    LoadBalancer balancer = builder(random, policy).slowStart(Duration.ofSeconds(16)).build();
    simulation.runFor(Duration.ofMinutes(1));
    feed.publish(listed);
    int others = listed.stream().skip(1).mapToInt(Endpoint::weight).sum();

    for (int quarter = 1; quarter <= 5; quarter++) {
      simulation.runFor(Duration.ofSeconds(4));
      double weight = listed.get(0).weight() * Math.min(1, quarter / 4.0);
      assertThat(shares(balancer, 2_000).getOrDefault(listed.get(0).id(), 0) / 2_000.0)
          .isBetween(weight / (weight + others) - 0.07, weight / (weight + others) + 0.07);
    }
  }

  private static List<String> owners(LoadBalancer balancer) {
    return IntStream.range(0, 300)
        .mapToObj(key -> {
          Lease lease = balancer.lease("user " + key);
          lease.close(Outcome.NONE);
          assertThat(balancer.pick(balancer.hash("user " + key))).isSameAs(lease.member());
          return lease.endpoint().id();
        })
        .toList();
  }

  private enum ListChange {
    REMOVE,
    DRAIN,
    RAISE_WEIGHT,
    REPLACE
  }

  @Seeds(40)
  void keysDependOnlyOnTheCurrentEndpoints(SeededRandom random) {
    String policy =
        anyOf(random, List.of("ring", "bounded-ring", "rendezvous", "ketama", "maglev"));
    List<Endpoint> listed = new ArrayList<>(weighted(random, 6));
    feed.publish(listed);
    LoadBalancer balancer =
        builder(random, policy).slowStart(Duration.ofSeconds(random.nextInt(2) * 30L)).build();
    for (int change = 0; change < 4; change++) {
      List<String> before = owners(balancer);
      int index = random.nextInt(listed.size());
      Endpoint changed = listed.get(index);
      ListChange kind = Choices.sample(random, ListChange.class);
      switch (kind) {
        case REMOVE -> listed.remove(index);
        case DRAIN -> balancer.drain(changed.id());
        case RAISE_WEIGHT -> listed.set(index, changed.withWeight(changed.weight() + 1));
        case REPLACE -> listed.set(index, endpoint(10 + change).withWeight(changed.weight()));
      }
      Collections.rotate(listed, random.nextInt(3));
      feed.publish(listed);

      List<String> after = owners(balancer);
      if (kind == ListChange.DRAIN
          || (kind == ListChange.REMOVE && !List.of("ketama", "maglev").contains(policy))) {
        for (int key = 0; key < before.size(); key++) {
          assertThat(after.get(key).equals(before.get(key)))
              .isEqualTo(!before.get(key).equals(changed.id()));
        }
      }
      if (kind == ListChange.DRAIN) {
        balancer.undrain(changed.id());
      }
      List<Endpoint> reordered = new ArrayList<>(listed);
      Collections.reverse(reordered);
      try (LoadBalancer restarted =
          builder(random, policy).source(new EndpointFeed(reordered)).build()) {
        assertThat(owners(balancer)).isEqualTo(owners(restarted));
      }
    }
  }

  /** Within one JVM, a placement that depends on the process would look stable. */
  @ParameterizedTest
  @CsvSource({
    "ring, 235146427",
    "bounded-ring, 235146427",
    "rendezvous, -1850657247",
    "ketama, 450292992",
    "maglev, 736170320"
  })
  void keysDoNotDependOnTheProcess(String policy, int recorded) {
    feed.publish(IntStream.range(0, 6).mapToObj(i -> endpoint(i).withWeight(1 + i % 3)).toList());

    assertThat(owners(builder(SeededRandom.of(1), policy).build()).hashCode()).isEqualTo(recorded);
  }

  private enum ProbeBehavior {
    THROWS,
    HANGS,
    FAILS,
    UNHEALTHY,
    @Weight(4)
    HEALTHY
  }

  @Seeds(50)
  void healthFollowsTheRunsOfProbeResults(SeededRandom random) {
    int rise = random.nextInt(1, 4);
    int fall = random.nextInt(1, 4);
    List<Boolean> results = new ArrayList<>();
    List<Boolean> verdicts = new ArrayList<>();
    feed.publish(endpoints(1));
    LoadBalancer balancer = builder(random, "round-robin").build();
    balancer.setChecks(
        ActiveChecks.by(
                (endpoint, timeout) -> {
                  verdicts.add(!balancer.pick().has(HealthReason.PROBE_FAILED));
                  ProbeBehavior kind = Choices.sample(random, ProbeBehavior.class);
                  results.add(kind == ProbeBehavior.HEALTHY);
                  return switch (kind) {
                    case THROWS -> throw new IllegalStateException("a broken probe");
                    case HANGS -> new CompletableFuture<>();
                    case FAILS -> failedFuture(new IOException("refused"));
                    case UNHEALTHY, HEALTHY -> completedFuture(kind == ProbeBehavior.HEALTHY);
                  };
                })
            .thresholds(rise, fall));

    simulation.runFor(Duration.ofMinutes(3));
    balancer.close();
    int probes = results.size();
    simulation.runFor(Duration.ofMinutes(1));

    assertThat(results).hasSize(probes).hasSizeGreaterThan(25);
    boolean isHealthy = results.get(0);
    int run = 0;
    for (int i = 1; i < probes; i++) {
      assertThat(verdicts.get(i)).isEqualTo(isHealthy);
      run = results.get(i) == isHealthy ? 0 : run + 1;
      if (run == (isHealthy ? fall : rise)) {
        isHealthy = !isHealthy;
        run = 0;
      }
    }
  }

  /** The endpoint has the name of this host, but one of several addresses. */
  @Test
  void probeConnectsToTheEndpointsOwnAddress() throws Exception {
    InetAddress own = Prerequisites.secondLoopbackAddress();
    for (HealthProbe probe : List.of(new TcpProbe(), new HttpProbe("/health"))) {
      try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("0.0.0.0"))) {
        server.setSoTimeout(20_000);
        Endpoint endpoint =
            new Endpoint(
                "stock", new InetSocketAddress(own, server.getLocalPort()), 1, "", 0, Map.of());
        probe.probe(endpoint, Duration.ofSeconds(20));
        try (Socket accepted = server.accept()) {
          assertThat(accepted.getLocalAddress()).isEqualTo(own);
        }
      }
    }
  }

  /** The name server returns random addresses in random order, some of them twice, or it fails. */
  @Seeds(10)
  void dnsSourceKeepsTheLastAnswer(SeededRandom random) throws UnknownHostException {
    List<InetAddress> answer = new ArrayList<>();
    EndpointSource source =
        Internals.dnsSource(answer, Duration.ofSeconds(1), simulation.executor());
    LoadBalancer balancer = builder(random, anyOf(random, POLICIES)).source(source).build();
    List<String> ids = List.of();

    for (int change = 0; change < 20; change++) {
      answer.clear();
      for (int i = random.nextInt(5); i > 0; i--) {
        answer.add(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) random.nextInt(6)}));
      }
      if (!answer.isEmpty()) {
        ids =
            answer.stream()
                .map(address -> address.getHostAddress() + ":80")
                .distinct()
                .sorted()
                .toList();
      }
      simulation.runFor(Duration.ofSeconds(3));

      assertThat(balancer.snapshot().members())
          .map(member -> member.endpoint().id())
          .isEqualTo(ids);
    }
  }

  private enum LoadProbeBehavior {
    THROWS,
    @Weight(2)
    HANGS,
    @Weight(17)
    REPORTS
  }

  /** Load probes respond, stay silent or throw. */
  @Seeds(20)
  void prequalAndItsExplanationAvoidADrainedEndpointWhateverItReports(SeededRandom random) {
    feed.publish(endpoints(4));
    LoadProbe probe =
        (endpoint, callback) -> {
          switch (Choices.sample(random, LoadProbeBehavior.class)) {
            case THROWS -> throw new IllegalStateException("a broken probe");
            case HANGS -> {}
            case REPORTS ->
                callback.accept(
                    new LoadReport(endpoint.equals(endpoint(0)) ? 0 : random.nextInt(9), 1_000));
          }
        };
    LoadBalancer balancer = builder(random, "prequal").policy(Policies.prequal(probe)).build();
    assertThat(shares(balancer, 30)).isNotEmpty();

    balancer.drain(endpoint(0).id());

    assertThat(shares(balancer, 30)).doesNotContainKey(endpoint(0).id());
    assertThat(balancer.explain(random.nextLong()).endpoint()).isNotEqualTo(endpoint(0));
  }

  @Seeds(10)
  void fileSourceKeepsTheLastValidList(SeededRandom random, @TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("endpoints"), "10.0.0.0:80 10.0.0.0:80");
    EndpointSource source = EndpointSource.file(file, Duration.ofSeconds(1), simulation.executor());
    LoadBalancer balancer = builder(random, "random").source(source).build();
    List<String> ids = List.of("10.0.0.0:80");
    for (int change = 0; change < 10; change++) {
      if (random.nextInt(3) == 0) {
        Files.writeString(file, "valid 10.0.0.9:80\nwithout-an-address");
      } else {
        ids = endpoints(random.nextInt(1, 5)).stream().map(Endpoint::id).toList();
        Files.write(file, ids.stream().map(id -> id + " " + id).toList());
      }
      simulation.runFor(Duration.ofSeconds(3));

      assertThat(balancer.snapshot().members())
          .map(member -> member.endpoint().id())
          .isEqualTo(ids);
    }
  }
}
