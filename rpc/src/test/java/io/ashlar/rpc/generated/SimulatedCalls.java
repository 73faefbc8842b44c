package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.network.Connection;
import io.ashlar.network.Transport;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.rpc.Idempotent;
import io.ashlar.rpc.IncomingCall;
import io.ashlar.rpc.Internals;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.DeadlineWheel;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.Swarm;
import java.net.InetSocketAddress;
import java.security.Principal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Three servers and a client in a world of faults.
 *
 * <p>It is the code of production over another transport: connections, deadlines, cancellation,
 * back-off and GOAWAY. Each run draws the options of both sides, and connections also end between
 * the steps of their handlers. After each run these must hold:
 *
 * <ul>
 *   <li>each call has ended, not later than its deadline plus two ticks, although callers call
 *       again from their callbacks;
 *   <li>each server has ended its calls by their deadlines too, and has told the handlers. It then
 *       holds no permit or memory for them, even if the caller has fallen silent;
 *   <li>a call that is not idempotent was executed at most once, at least once if it succeeded, and
 *       not at all if its failure says so. This includes the calls that handlers make;
 *   <li>a call without valid credentials was never executed;
 *   <li>no call is left in any table, and no byte in a memory budget;
 *   <li>once the faults have ended, each server has a connection, calls succeed, and a call that
 *       waits for a slot takes the one that a timeout frees;
 *   <li>no call fails while the servers are then restarted one after the other;
 *   <li>the client finds a server whose name has led to its old address for a while, even if a
 *       server of another interface has taken that address.
 * </ul>
 */
final class SimulatedCalls {
  static final Duration FAULTS = Duration.ofSeconds(60);
  private static final Set<FaultKind> KINDS =
      EnumSet.of(
          FaultKind.LOSS,
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.SLOW_LINK,
          FaultKind.LINK_PAUSE,
          FaultKind.CONNECTION_RESET,
          FaultKind.HALF_OPEN,
          FaultKind.PROCESS_KILL,
          FaultKind.POWER_LOSS,
          FaultKind.NODE_PAUSE,
          FaultKind.CLOCK_DRIFT);
  private static final List<String> SERVERS = List.of("a", "b", "c");
  private static final String BACKEND = "backend";
  private static final String STRANGER = "stranger";
  private static final int SHEDDER_LIMIT = 4;
  private static final byte[] NO_BALLAST = {};
  private static final int PORT = 7000;

  private static final String PADDING = "x".repeat(5_000);
  private static final Metadata VALID = Metadata.empty().with("token", "valid");
  private static final List<Metadata> FORGED =
      List.of(
          Metadata.empty(),
          Metadata.empty().with("token", "wrong"),
          Metadata.empty().with("token", "crash"),
          Metadata.empty().with("token", "valie"));
  private static final List<StatusCode> RETRYABLE_CODES =
      List.of(StatusCode.UNAVAILABLE, StatusCode.RESOURCE_EXHAUSTED, StatusCode.UNAUTHENTICATED);

  /**
   * A handler samples one of this many outcomes. The first ones throw the retryable codes, two have
   * names below, and all others respond.
   */
  private static final int OUTCOMES = 40;

  private static final int FUTURE_FAILS = 10;
  private static final int HANDLER_HANGS = 11;

  /** The id of calls that get no response. */
  private static final int HANGING = -1;

  /** The id of the calls after the faults, which only have to succeed. */
  private static final int UNCHECKED = -2;

  /** The id of calls that get a large response after a moment. */
  private static final int LARGE = -3;

  /** The name is sent to the server, so the pinned seeds and the trace hash depend on it. */
  @RpcName("io.ashlar.rpc.SimulatedCalls$Ledger")
  interface Ledger {
    CompletableFuture<Receipt> add(int id, byte[] ballast);

    @Idempotent
    CompletableFuture<Receipt> read(int id, byte[] ballast);
  }

  /** The interface of a server that has nothing to do with the ledger. */
  interface Catalog {
    int size();
  }

  /** The response, which repeats the request's ballast. */
  @SuppressWarnings("ArrayRecordComponent")
  record Receipt(int id, byte[] ballast) {}

  /** What the client knows about a call. */
  private static final class Record {
    final boolean idempotent;
    final long latestEnd;
    boolean isForged;
    byte[] ballast = NO_BALLAST;
    Metadata metadata = Metadata.empty();

    /** Whether a handler has made the call. Its server may be killed before the call ends. */
    boolean isNested;

    boolean ended;
    boolean succeeded;
    boolean maybeExecuted = true;

    Record(boolean idempotent, long latestEnd) {
      this.idempotent = idempotent;
      this.latestEnd = latestEnd;
    }
  }

  private final Simulation simulation;
  private final SeededRandom random;
  private final Map<Integer, Integer> executions = new HashMap<>();
  private final List<Record> calls = new ArrayList<>();
  private final Map<String, RpcServer> servers = new HashMap<>();

  private final Map<String, Bulkhead> shedders = new HashMap<>();
  private final Map<String, String> misleadingNames = new HashMap<>();

  /** The servers that have executed a call since this set was last cleared. */
  private final Set<String> calledServers = new HashSet<>();

  /** A future would swallow a failed assertion in its callback. */
  private final List<String> violations = new ArrayList<>();

  private final int maxCalls;
  private final int fragility;
  private final int controlDelayMillis;
  private final boolean authenticates;
  private final boolean isNonBlocking;
  private final boolean sheds;
  private final boolean drainsBriefly;
  private RpcClient client;
  private Ledger ledger;
  private boolean calling = true;
  private boolean isRestarting;

  private SimulatedCalls(Simulation simulation) {
    this.simulation = simulation;
    this.random = simulation.random("calls");
    this.maxCalls = List.of(1, 3, 1_000, 1_000).get(random.nextInt(4));
    this.fragility = random.nextInt(3);
    this.controlDelayMillis = draws("slow control thread") ? 2 : 0;
    this.authenticates = draws("authenticator");
    this.drainsBriefly = random.nextInt(3) == 0;
    this.sheds = random.nextInt(4) == 0;
    this.isNonBlocking = draws("nonBlocking");
  }

  private boolean draws(String option) {
    boolean isSet = random.nextBoolean();
    if (isSet) {
      simulation.reached(option);
    }
    return isSet;
  }

  private Transport transportOf(SimulatedNode node) {
    return new FragileTransport(
        SimulatedTransport.of(node, misleadingNames), controlDelayMillis, this::afterStep);
  }

  /** Ends many connections during their first steps, and a few at any later one. */
  private void afterStep(Connection connection, String step, int number) {
    if (calling && connection.isOpen() && random.nextInt(number < 6 ? 30 : 200) < fragility) {
      simulation.reached("end after " + step);
      if (random.nextBoolean()) {
        connection.reset();
      } else {
        connection.close();
      }
    }
  }

  /** Runs one seed. */
  static void run(Simulation simulation) {
    new SimulatedCalls(simulation).run();
  }

  private void run() {
    for (String name : SERVERS) {
      simulation.addNode(name, this::startServer);
    }
    simulation.addNode(BACKEND, this::startBackend);
    simulation.addNode("client", this::startClient);
    simulation.faults().targets(SERVERS);
    simulation.faults().unleash(Swarm.draw(simulation.random("swarm"), KINDS), FAULTS);
    for (int i = 0; i < 6; i++) {
      simulation.executor().schedule(this::deploy, random.nextInt(50_000), TimeUnit.MILLISECONDS);
    }
    simulation.runFor(FAULTS);

    calling = false;
    simulation.faults().cease();
    simulation.runFor(Duration.ofSeconds(30));

    checkRecords();
    assertThat(client.describe()).doesNotContainPattern("[1-9][0-9]* calls in flight");
    servers.forEach((name, server) -> {
      assertThat(Internals.engine(server).handlers().budget().usedBytes())
          .as("bytes of " + name)
          .isZero();
      assertThat(Internals.engine(server).connections()).as("connections of " + name).isNotEmpty();
    });
    checkProgress();
    checkThatAWaitingCallTakesAFreedSlot();
    checkThatASilentCallerHoldsNothing();
    checkRollingRestart();
    checkThatAMovedServerIsFound();
    assertThat(violations).isEmpty();
  }

  private RpcServerBuilder serverOf(SimulatedNode node) {
    return RpcServer.builder()
        .transport(transportOf(node))
        .listenAddress(InetSocketAddress.createUnresolved(node.name(), PORT))
        .ticker(node.clock().ticker())
        .executor(node.executor());
  }

  private RpcClientBuilder clientOf(SimulatedNode node) {
    return RpcClient.builder()
        .transport(transportOf(node))
        .ticker(node.clock().ticker())
        .random(node.random())
        .executor(node.executor());
  }

  private void startBackend(SimulatedNode node) {
    serverOf(node).service(Ledger.class, new Handler(node, null)).build();
  }

  private void startServer(SimulatedNode node) {
    Ledger backend = clientOf(node).address(BACKEND, PORT).build().service(Ledger.class);
    RpcServerBuilder builder =
        serverOf(node)
            .maxCalls(maxCalls)
            .drainTime(drainsBriefly ? Duration.ofMillis(100) : Duration.ofSeconds(10))
            .maxBufferedBytes(1 << 20)
            .service(Ledger.class, new Handler(node, backend));
    if (authenticates) {
      builder.authenticator(SimulatedCalls::authenticate);
    }
    if (draws("interceptor")) {
      builder.interceptor((call, next) -> next.call());
    }
    if (sheds) {
      simulation.reached("shedder");
      Bulkhead shedder = Bulkhead.builder(SHEDDER_LIMIT).maxWait(Duration.ZERO).build();
      shedders.put(node.name(), shedder);
      builder.shedder(shedder);
    }
    servers.put(node.name(), (isNonBlocking ? builder.nonBlocking() : builder).build());
  }

  private static Principal authenticate(IncomingCall call) {
    return switch (Objects.requireNonNullElse(call.metadata().get("token"), "missing")) {
      case "valid" -> () -> "ada";
      case "wrong" -> throw new RpcException(StatusCode.UNAUTHENTICATED, "wrong token");
      case "crash" -> throw new RpcException(StatusCode.INTERNAL, "the keys are unavailable");
      default -> null;
    };
  }

  /** Executes calls, some immediately and some after a while. */
  private final class Handler implements Ledger {
    private final SimulatedNode node;

    /** Null in the backend itself. */
    private final Ledger backend;

    Handler(SimulatedNode node, Ledger backend) {
      this.node = node;
      this.backend = backend;
    }

    @Override
    public CompletableFuture<Receipt> add(int id, byte[] ballast) {
      return read(id, ballast);
    }

    @Override
    public CompletableFuture<Receipt> read(int id, byte[] ballast) {
      executions.merge(id, 1, Integer::sum);
      calledServers.add(node.name());
      CompletableFuture<Receipt> result = new CompletableFuture<>();
      watchDeadline(id);
      if (id == HANGING) {
        return result;
      }
      if (id == LARGE) {
        Receipt large = new Receipt(id, new byte[90_000]);
        int wait = node.random().nextInt(200, 400);
        node.executor().schedule(() -> result.complete(large), wait, TimeUnit.MILLISECONDS);
        return result;
      }
      Receipt receipt = new Receipt(id, id == UNCHECKED ? NO_BALLAST : ballast);
      if (id != UNCHECKED) {
        checkArrival(calls.get(id), ballast);
      }
      if (calling && backend != null && node.random().nextInt(10) == 0) {
        return callBackend().thenApply(nested -> receipt);
      }
      int outcome = calling ? node.random().nextInt(OUTCOMES) : -1;
      if (outcome < RETRYABLE_CODES.size() && outcome >= 0) {
        simulation.reached("handler failed");
        throw new RpcException(
            RETRYABLE_CODES.get(outcome), "the handler has begun, and then failed");
      }
      if (outcome == HANDLER_HANGS) {
        return result;
      }
      if (outcome == FUTURE_FAILS) {
        result.completeExceptionally(new RpcException(StatusCode.UNAVAILABLE, "failed later"));
      }
      int wait =
          !(calling || isRestarting) || node.random().nextInt(10) < 7
              ? 0
              : node.random().nextInt(3_000);
      if (wait == 0) {
        result.complete(receipt);
      } else {
        node.executor().schedule(() -> result.complete(receipt), wait, TimeUnit.MILLISECONDS);
      }
      return result;
    }

    /**
     * The server must not wait for the caller's CANCEL frame, which a silent caller never sends.
     */
    private void watchDeadline(int id) {
      IncomingCall call = RpcServer.currentCall();
      Set<String> events = new HashSet<>();
      call.onCancel(() -> events.add("cancelled"));
      call.onEnd(failure -> events.add(failure == null ? "succeeded" : "failed"));
      Runnable check =
          () -> {
            boolean hasEnded = events.contains("succeeded") || events.contains("failed");
            if (!hasEnded || (id == HANGING && !events.contains("cancelled"))) {
              violations.add("after its deadline, the server's call " + id + " had seen " + events);
            }
          };
      long nanos = Deadline.current().leftNanos() + 2 * DeadlineWheel.TICK_NANOS;
      node.executor().schedule(check, nanos, TimeUnit.NANOSECONDS);
    }

    private void checkArrival(Record record, byte[] ballast) {
      Metadata metadata = RpcServer.currentCall().metadata();
      if (!Arrays.equals(ballast, record.ballast)
          || !Objects.equals(metadata.get("token"), record.metadata.get("token"))
          || !Objects.equals(metadata.get("padding"), record.metadata.get("padding"))) {
        violations.add("a handler has got the arguments or the metadata of another call");
      }
    }

    /** Sometimes makes several long calls, which must wait for each other. */
    private CompletableFuture<Receipt> callBackend() {
      for (int i = random.nextInt(60) == 0 ? 7 : 0; i > 0; i--) {
        callBackend(ballast(140_000));
      }
      return callBackend(NO_BALLAST);
    }

    private CompletableFuture<Receipt> callBackend(byte[] ballast) {
      int id = calls.size();
      Record record = new Record(false, Long.MAX_VALUE);
      record.isNested = true;
      record.ballast = ballast;
      calls.add(record);
      CompletableFuture<Receipt> future = backend.add(id, ballast);
      future.whenComplete((result, failure) -> end(id, result, failure, 0));
      return future;
    }
  }

  private void startClient(SimulatedNode node) {
    RpcClientBuilder builder =
        clientOf(node)
            .balancing(balancer -> balancer.policy(Policies.roundRobin()))
            .source(
                EndpointSource.fixed(
                    SERVERS.stream().map(name -> Endpoint.of(name, name, PORT)).toList()));
    if (draws("checksums")) {
      builder.checksums();
    }
    if (draws("failFast")) {
      builder.failFast();
    }
    if (draws("hedge")) {
      builder.hedge(hedge -> hedge.after(Duration.ofMillis(50)));
    }
    if (draws("client interceptor")) {
      builder.interceptor(
          call -> call.setMetadata(call.metadata().with("attempt", "" + call.attempt())));
    }
    if (draws("maxAge")) {
      builder.maxAge(Duration.ofSeconds(10));
    }
    client = (isNonBlocking ? builder.nonBlocking() : builder).build();
    ledger = client.service(Ledger.class);
    callLater(node);
  }

  private void callLater(SimulatedNode node) {
    node.executor()
        .schedule(
            () -> {
              if (calling) {
                boolean isBurst = random.nextInt(800) == 0;
                for (int i = 0; i < (isBurst ? 12 : 1); i++) {
                  call(node.clock().ticker(), isBurst);
                }
                callLater(node);
              }
            },
            random.nextInt(60_000_000),
            TimeUnit.NANOSECONDS);
  }

  private byte[] ballast(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i += 1 + length / 50) {
      bytes[i] = (byte) random.nextInt();
    }
    return bytes;
  }

  private void call(LongSupplier ticker, boolean isLong) {
    boolean idempotent = random.nextBoolean();
    long timeout = 1_000_000L + random.nextInt(random.nextBoolean() ? 100_000_000 : 2_000_000_000);
    int id = calls.size();
    byte[] ballast = ballast(isLong || random.nextInt(150) == 0 ? random.nextInt(300_000) : 20);
    long slack =
        2 * DeadlineWheel.TICK_NANOS + TimeUnit.MILLISECONDS.toNanos(2L * controlDelayMillis);
    Record record = new Record(idempotent, ticker.getAsLong() + timeout + slack);
    record.isForged = authenticates && random.nextInt(5) == 0;
    Metadata credentials = record.isForged ? FORGED.get(random.nextInt(FORGED.size())) : VALID;
    Metadata metadata =
        random.nextInt(25) == 0 ? credentials.with("padding", PADDING) : credentials;
    record.ballast = ballast;
    record.metadata = metadata;
    calls.add(record);
    CompletableFuture<Receipt> future =
        Deadline.after(Duration.ofNanos(timeout), ticker)
            .call(() ->
                metadata.call(
                    () -> idempotent ? ledger.read(id, ballast) : ledger.add(id, ballast)));
    future.whenComplete((result, failure) -> {
      end(id, result, failure, ticker.getAsLong());
      if (calling && random.nextInt(failure == null ? 20 : 3) == 0) {
        simulation.reached("called again from a callback");
        call(ticker, false);
      }
    });
    if (random.nextInt(20) == 0) {
      simulation
          .node("client")
          .executor()
          .schedule(() -> future.cancel(true), random.nextInt(50), TimeUnit.MILLISECONDS);
    }
  }

  private void end(int id, Receipt result, Throwable thrown, long now) {
    Record record = calls.get(id);
    boolean isWrong =
        thrown == null && (result.id != id || !Arrays.equals(result.ballast, record.ballast));
    if (record.ended || now > record.latestEnd || isWrong) {
      violations.add(
          "call %d ended %d ns after its limit, with %s, %s"
              .formatted(id, now - record.latestEnd, result, thrown));
    }
    record.ended = true;
    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (failure == null) {
      record.succeeded = true;
      simulation.reached("success");
    } else if (failure instanceof RpcException exception) {
      record.maybeExecuted = exception.maybeExecuted();
      simulation.reached(exception.code().name());
      if (exception.maybeExecuted() && exception.reason().contains("maxBufferedBytes")) {
        simulation.reached("result over the budget");
      }
      if (exception.reason().contains("has shut down")) {
        simulation.reached("outlasted the drainTime");
      }
      if (exception.reason().contains("that this one belongs to")) {
        simulation.reached("nested call cancelled");
      }
      if (exception.reason().contains("no capacity")) {
        simulation.reached("never got a slot");
      }
    } else if (!(failure instanceof CancellationException)) {
      violations.add("call " + id + " failed with " + failure);
    }
  }

  /** A deployment in the middle of the faults. */
  private void deploy() {
    SimulatedNode node = simulation.node(SERVERS.get(random.nextInt(SERVERS.size())));
    if (node.isUp()) {
      int incarnation = node.incarnations();
      node.executor().execute(() -> servers.get(node.name()).close());
      Runnable restart =
          () -> {
            if (node.isUp() && node.incarnations() == incarnation) {
              node.crash(CrashKind.PROCESS_KILL);
              node.restart();
            }
          };
      simulation.executor().schedule(restart, 4, TimeUnit.SECONDS);
    }
  }

  private void checkRecords() {
    assertThat(violations).isEmpty();
    for (int id = 0; id < calls.size(); id++) {
      Record record = calls.get(id);
      int count = executions.getOrDefault(id, 0);
      assertThat(record.ended || record.isNested).as("call %s has ended", id).isTrue();
      assertThat(count == 0 || !record.isForged).as("forged call %s was rejected", id).isTrue();
      if (!record.idempotent) {
        assertThat(count).as("executions of call %s", id).isLessThanOrEqualTo(1);
        assertThat(count >= 1 || !record.succeeded).as("call %s was executed", id).isTrue();
        assertThat(count == 0 || record.maybeExecuted).as("call %s was not executed", id).isTrue();
      }
    }
  }

  private void checkProgress() {
    int count = sheds ? SHEDDER_LIMIT : 10; // The faults may have used up the retry budget.
    List<CompletableFuture<Receipt>> last = new ArrayList<>();
    simulation
        .node("client")
        .executor()
        .execute(() -> {
          for (int i = 0; i < count; i++) {
            last.add(VALID.call(() -> ledger.read(UNCHECKED, new byte[0])));
          }
        });
    assertThat(
            simulation.runUntil(
                () -> last.size() == count && last.stream().allMatch(CompletableFuture::isDone),
                Duration.ofSeconds(30)))
        .isTrue();
    assertThat(last).allSatisfy(call -> assertThat(call).isCompleted());
  }

  private void checkThatAWaitingCallTakesAFreedSlot() {
    if (maxCalls > 10) {
      return;
    }
    SimulatedNode node = simulation.node("client");
    List<CompletableFuture<Receipt>> waiting = new ArrayList<>();
    node.executor()
        .execute(() -> {
          for (int i = 0; i < maxCalls * SERVERS.size(); i++) {
            Deadline.after(Duration.ofMillis(200), node.clock().ticker())
                .call(() -> VALID.call(() -> ledger.add(HANGING, new byte[0])));
          }
          waiting.add(
              Deadline.after(Duration.ofMillis(700), node.clock().ticker())
                  .call(() -> VALID.call(() -> ledger.add(UNCHECKED, new byte[0]))));
        });
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(waiting.get(0)).as("the call that waited for a slot").isCompleted();
    simulation.reached("took a freed slot");
  }

  /** The client is suspended in mid-call, so it neither cancels nor reads. */
  private void checkThatASilentCallerHoldsNothing() {
    SimulatedNode node = simulation.node("client");
    int id = random.nextBoolean() ? HANGING : LARGE;
    node.executor()
        .execute(() -> {
          for (int i = 0; i < 5 * SERVERS.size(); i++) {
            Deadline.after(Duration.ofMillis(500), node.clock().ticker())
                .call(() -> VALID.call(() -> ledger.add(id, NO_BALLAST)));
          }
        });
    simulation.runFor(Duration.ofMillis(100));
    SERVERS.forEach(name -> simulation.network().pause(name, "client"));
    node.pause();
    simulation.runFor(Duration.ofSeconds(1));
    servers.forEach((name, server) ->
        assertThat(Internals.engine(server).handlers().budget().usedBytes())
            .as("bytes of %s for a silent caller", name)
            .isZero());
    assertThat(shedders.values()).allMatch(shedder -> shedder.inFlight() == 0);
    simulation.network().heal();
    node.resume();
    simulation.runFor(Duration.ofSeconds(1));
    simulation.reached(id == LARGE ? "caller stopped reading" : "caller fell silent");
  }

  /** Calls of up to three seconds go on while each server drains, ends and starts again. */
  private void checkRollingRestart() {
    if (sheds || drainsBriefly || maxCalls < 10) {
      return; // Under these limits, some calls are meant to fail.
    }
    simulation.runFor(Duration.ofSeconds(35)); // until even the longest ejection has ended
    isRestarting = true;
    List<CompletableFuture<Receipt>> results = new ArrayList<>();
    Future<?> traffic =
        simulation
            .node("client")
            .executor()
            .scheduleAtFixedRate(
                () ->
                    results.add(
                        VALID.call(() ->
                            ledger.add(UNCHECKED, new byte[random.nextInt(50) == 0 ? 70_000 : 0]))),
                0,
                7,
                TimeUnit.MILLISECONDS);
    for (String name : SERVERS) {
      simulation.runFor(Duration.ofMillis(200));
      SimulatedNode node = simulation.node(name);
      RpcServer server = servers.get(name);
      node.executor().execute(server::close);
      simulation.runUntil(
          () ->
              Internals.engine(server).isClosed()
                  && Internals.engine(server).connections().isEmpty(),
          Duration.ofSeconds(15));
      simulation.runFor(Duration.ofMillis(20));
      node.crash(CrashKind.PROCESS_KILL);
      node.restart();
      assertThat(
              simulation.runUntil(
                  () -> !client.describe().contains("not connected"), Duration.ofSeconds(20)))
          .as("the client is connected with %s again", name)
          .isTrue();
    }
    traffic.cancel(false);
    simulation.runFor(Duration.ofSeconds(5));
    results.forEach(
        result -> assertThat(result).as("a call during a rolling restart").isCompleted());
    simulation.reached("rolling restart");
  }

  private void checkThatAMovedServerIsFound() {
    simulation.addNode(STRANGER, node -> serverOf(node).service(Catalog.class, () -> 0).build());
    String moved = SERVERS.get(random.nextInt(SERVERS.size()));
    boolean isReused = random.nextInt(3) > 0;
    misleadingNames.put(moved, isReused ? STRANGER : "nowhere");
    simulation.node(moved).crash(CrashKind.PROCESS_KILL);
    simulation.node(moved).restart();
    Runnable call = () -> VALID.call(() -> ledger.add(UNCHECKED, NO_BALLAST));
    simulation.node("client").executor().scheduleAtFixedRate(call, 0, 200, TimeUnit.MILLISECONDS);
    simulation.runFor(Duration.ofSeconds(random.nextInt(2, 40)));

    misleadingNames.clear();
    calledServers.clear();

    // This allows for a keep-alive interval and a half, and for the longest ejection.
    assertThat(simulation.runUntil(() -> calledServers.contains(moved), Duration.ofSeconds(60)))
        .as("the client has found %s at its new address", moved)
        .isTrue();
    simulation.reached(isReused ? "reused address" : "unused address");
  }
}
