package io.ashlar.loadbalancer.generated;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Servers in virtual time, which get the same calls from a balancer or from plain weighted round
 * robin. A retry goes to a server that its call has not tried.
 */
final class SimulatedService {
  /** The calls that are counted. */
  static final int CALLS = 3_000;

  private static final int TIMEOUT_FACTOR = 100;
  private static final int SLOWDOWN = 30;

  enum Reply {
    OK,
    SLOW_OK,
    NOT_FOUND,
    SLOW_NOT_FOUND,
    SERVER_ERROR,
    UNAVAILABLE,
    TIMEOUT;

    boolean isOk() {
      return this == OK || this == SLOW_OK;
    }

    boolean isRetried() {
      return this == SERVER_ERROR || this == UNAVAILABLE || this == TIMEOUT;
    }
  }

  /** A call, with a random number from 0 to 1 that is the same in all its attempts. */
  record Request(int number, double content) {}

  interface Behavior {
    Reply reply(int server, Request request, RandomGenerator random);
  }

  /** The servers and their traffic. All servers are healthy during the warm-up. */
  record Setup(
      List<Integer> weights,
      int callsPerSecond,
      int latencyMillis,
      int retries,
      int warmUpCalls,
      long seed) {
    int servers() {
      return weights.size();
    }

    double share(int server) {
      return (double) weights.get(server) / weights.stream().mapToInt(weight -> weight).sum();
    }
  }

  private static final class ReplyException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final Reply reply;

    ReplyException(Reply reply) {
      super(reply.name(), null, false, false);
      this.reply = reply;
    }
  }

  /** The server of each call's first attempt. */
  final List<Integer> firstChoices = new ArrayList<>();

  /** The server of every attempt. */
  final List<Integer> attempts = new ArrayList<>();

  int failedCalls;

  /** The calls that began while some, but not all, of the servers were ejected. */
  int callsDuringEjections;

  private final Setup setup;
  private final Behavior behavior;
  private final Simulation simulation;
  private final RandomGenerator serverRandom;

  SimulatedService(Setup setup, Behavior behavior) {
    this.setup = setup;
    this.behavior = behavior;
    this.simulation = Simulation.of(setup.seed());
    this.serverRandom = new SplittableRandom(simulation.random("servers").nextLong());
  }

  SimulatedService runWithBalancer() {
    return runWithBalancer(balancer -> {});
  }

  /** Uses the default options, and classifies the replies as a gateway does. */
  SimulatedService runWithBalancer(Consumer<LoadBalancer> beforeEachCall) {
    RandomGenerator random = simulation.random("balancer");
    List<Endpoint> endpoints =
        IntStream.range(0, setup.servers())
            .mapToObj(i -> Endpoint.of("s" + i, "localhost", i).withWeight(setup.weights().get(i)))
            .toList();
    Retry retry =
        Retry.builder()
            .maxAttempts(1 + setup.retries())
            .retryIf(e -> replyOf(e).isRetried())
            .backoff(Backoff.none())
            .withoutBudget()
            .scheduler(simulation.executor())
            .build();
    try (LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(endpoints))
            .ticker(simulation.ticker())
            .random(() -> random)
            .breaker(breaker ->
                breaker
                    .ignoreIf(e -> replyOf(e) == Reply.SERVER_ERROR)
                    .failureIf(e -> replyOf(e).isRetried()))
            .build()) {
      return run(request -> {
        beforeEachCall.accept(balancer);
        callsDuringEjections += balancer.snapshot().availableCount() < setup.servers() ? 1 : 0;
        return retry.callAsync(
            () -> balancer.callAsync(endpoint -> send(endpoint.port(), request)));
      });
    }
  }

  SimulatedService runWithRoundRobin() {
    List<Integer> turns = new ArrayList<>();
    for (int server = 0; server < setup.servers(); server++) {
      turns.addAll(Collections.nCopies(setup.weights().get(server), server));
    }
    Collections.shuffle(turns, new Random(setup.seed()));
    return run(request -> sendInTurn(turns, request.number(), request, new ArrayList<>()));
  }

  private CompletableFuture<Reply> sendInTurn(
      List<Integer> turns, int turn, Request request, List<Integer> tried) {
    int server =
        IntStream.iterate(turn, next -> next + 1)
            .map(next -> turns.get(Math.floorMod(next, turns.size())))
            .filter(next -> tried.size() >= setup.servers() || !tried.contains(next))
            .findFirst()
            .orElseThrow();
    tried.add(server);
    // Other calls move the rotation on before a retry begins.
    return send(server, request)
        .exceptionallyCompose(e ->
            replyOf(e).isRetried() && tried.size() <= setup.retries()
                ? sendInTurn(turns, serverRandom.nextInt(turns.size()), request, tried)
                : failedFuture(e));
  }

  private SimulatedService run(Function<Request, CompletableFuture<Reply>> client) {
    RandomGenerator arrivals = simulation.random("arrivals");
    List<CompletableFuture<Reply>> calls = new ArrayList<>();
    for (int number = -setup.warmUpCalls(); number < CALLS; number++) {
      simulation.runFor(
          Duration.ofNanos((long) (arrivals.nextExponential() * 1e9 / setup.callsPerSecond())));
      calls.add(client.apply(new Request(number, arrivals.nextDouble())));
    }
    simulation.runFor(Duration.ofHours(1));
    assertThat(calls).allMatch(CompletableFuture::isDone);
    failedCalls = (int) calls.stream().filter(CompletableFuture::isCompletedExceptionally).count();
    return this;
  }

  private CompletableFuture<Reply> send(int server, Request request) {
    if (request.number() == firstChoices.size()) {
      firstChoices.add(server);
    }
    if (request.number() >= 0) {
      attempts.add(server);
    }
    Reply reply = request.number() < 0 ? Reply.OK : behavior.reply(server, request, serverRandom);
    double millis =
        switch (reply) {
          case OK -> setup.latencyMillis();
          case SLOW_OK, SLOW_NOT_FOUND -> setup.latencyMillis() * SLOWDOWN;
          case TIMEOUT -> setup.latencyMillis() * TIMEOUT_FACTOR;
          case NOT_FOUND, SERVER_ERROR, UNAVAILABLE -> 1;
        };
    CompletableFuture<Reply> response = new CompletableFuture<>();
    simulation
        .executor()
        .schedule(
            () ->
                reply.isOk()
                    ? response.complete(reply)
                    : response.completeExceptionally(new ReplyException(reply)),
            (long) (millis * 1e6 * serverRandom.nextDouble(0.95, 1.05)),
            TimeUnit.NANOSECONDS);
    return response;
  }

  private static Reply replyOf(Throwable failure) {
    return ((ReplyException) failure).reply;
  }

  int callsTo(int server) {
    return Collections.frequency(firstChoices, server);
  }
}
