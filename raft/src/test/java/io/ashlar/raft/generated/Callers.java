package io.ashlar.raft.generated;

import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.SessionExpiredException;
import io.ashlar.raft.generated.GeneratedGroup.Process;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls the members of a {@link GeneratedGroup} in every way, and reports to its ledger. */
final class Callers {
  /** The machine of the outside client. */
  static final String OUTSIDE = "client";

  private static final long PAUSE_MILLIS = 40;
  private static final long MIN_SESSION_MILLIS = 59_000;

  /** Longer than a session lasts, so that the outside client can learn of an expiry. */
  private static final Duration OUTSIDE_TIMEOUT = Duration.ofMinutes(2);

  boolean isPaused;
  private final GeneratedGroup group;
  private final Simulation simulation;
  private final Ledger ledger;
  private final SeededRandom random;
  private final List<OpenCall> open = new ArrayList<>();

  /** A time before which the session of each client was certainly not idle. */
  private final Map<RaftClient, Long> activeAt = new HashMap<>();

  private @Nullable Caller outside;

  /** A client, with the process in which it runs. */
  record Caller(RaftClient client, SimulatedNode node, BooleanSupplier isAlive) {
    static Caller of(Process process) {
      return new Caller(process.raft.client(), process.host.node(), process::isAlive);
    }
  }

  private record OpenCall(Caller caller, CompletableFuture<?> result) {}

  Callers(GeneratedGroup group) {
    this.group = group;
    simulation = group.simulation;
    ledger = group.ledger;
    random = simulation.random("callers");
    if (group.options.servesClients()) {
      simulation.addNode(OUTSIDE, node -> outside = connect(node, OUTSIDE_TIMEOUT));
    }
    simulation
        .executor()
        .scheduleAtFixedRate(this::step, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Starts a further outside client, which makes no calls by itself. */
  Caller addOutside(Duration timeout) {
    CompletableFuture<Caller> added = new CompletableFuture<>();
    simulation.addNode(
        OUTSIDE + simulation.nodes().size(), node -> added.complete(connect(node, timeout)));
    group.await("the start of a client", 1, added::isDone);
    return added.join();
  }

  private static Caller connect(SimulatedNode node, Duration timeout) {
    RaftClient client =
        RaftClient.builder(Cluster.ofClient(GeneratedGroup.ADDRESSES))
            .transport(SimulatedTransport.of(node))
            .ticker(node.clock().ticker())
            .executor(node.executor())
            .random(node.random())
            .timeout(timeout)
            .build();
    int incarnation = node.incarnations();
    return new Caller(client, node, () -> node.isUp() && node.incarnations() == incarnation);
  }

  /** Returns the clients of the running members, and last the outside client if there is one. */
  List<Caller> all() {
    List<Caller> all = new ArrayList<>(group.running().stream().map(Caller::of).toList());
    if (outside != null && outside.isAlive.getAsBoolean()) {
      all.add(outside);
    }
    return all;
  }

  private enum Step {
    PROPOSE,
    @Weight(2)
    CALL,
    QUERY,
    @Weight(2)
    READ
  }

  private void step() {
    List<Process> members = group.running();
    if (isPaused || members.isEmpty()) {
      return;
    }
    Process member = members.get(random.nextInt(members.size()));
    List<Caller> all = all();
    Caller caller = all.get(random.nextInt(all.size()));
    switch (Choices.sample(random, Step.class)) {
      case PROPOSE ->
          sometimesWithDeadline(Caller.of(member), () -> propose(member, anyVersion(), 0));
      case CALL -> {
        for (int left = random.nextInt(1 << random.nextInt(4)); left >= 0; left--) {
          sometimesWithDeadline(caller, () -> call(caller, anyVersion(), 0));
        }
      }
      case QUERY -> sometimesWithDeadline(caller, () -> query(caller));
      case READ -> sometimesWithDeadline(Caller.of(member), () -> read(member));
    }
  }

  private int anyVersion() {
    return random.nextInt(12) > 0 ? 1 : random.nextBoolean() ? 2 : Ledger.MALFORMED;
  }

  private void sometimesWithDeadline(Caller caller, Supplier<CompletableFuture<?>> call) {
    Duration time = Duration.ofMillis(2 + random.nextInt(1 << random.nextInt(10)));
    Object unused =
        random.nextInt(5) > 0
            ? call.get()
            : Deadline.after(time, caller.node.clock().ticker()).call(call::get);
  }

  /** Reports the outcome of a call, unless its process has died: a dead process reports nothing. */
  private <T> CompletableFuture<T> watch(
      Caller caller, CompletableFuture<T> result, BiConsumer<T, @Nullable Throwable> report) {
    open.add(new OpenCall(caller, result));
    result
        .handle((value, failure) -> {
          if (caller.isAlive.getAsBoolean()) {
            report.accept(
                value, failure instanceof CompletionException ? failure.getCause() : failure);
          }
          return true;
        })
        .whenComplete((done, failure) -> ledger.require(failure == null, "%s", failure));
    return result;
  }

  CompletableFuture<ProposalResult> propose(Process member, int version, int padding) {
    Ledger.Command command = ledger.command(null, version, padding);
    return watch(
        Caller.of(member),
        member.raft.proposeAsync(ledger.encode(command.text)),
        (outcome, failure) -> {
          if (failure != null) {
            ledger.failed(command, failure);
          } else {
            simulation.reached("propose: " + outcome.getClass().getSimpleName());
            ledger.proposed(command, outcome);
          }
        });
  }

  CompletableFuture<String> call(Caller caller, int version, int padding) {
    RaftClient client = caller.client;
    Ledger.Command command = ledger.command(client, version, padding);
    long begin = group.now();
    activeAt.putIfAbsent(client, begin);
    return watch(
        caller,
        isTyped()
            ? client
                .callAsync(Ledger.TYPES, command.text)
                .whenComplete((result, failure) ->
                    ledger.require(!(failure instanceof CompletionException), "%s", failure))
            : client.callAsync(ledger.encode(command.text)).thenApply(ledger::decode),
        (result, failure) -> {
          simulation.reached(
              "call: " + (failure == null ? "result" : failure.getClass().getSimpleName()));
          if (failure == null) {
            ledger.succeeded(command, result);
            activeAt.merge(client, begin, Math::max);
            return;
          }
          ledger.failed(command, failure);
          ledger.require(
              !(failure instanceof SessionExpiredException)
                  || group.now() - activeAt.get(client) >= MIN_SESSION_MILLIS,
              "a session has expired early: %s",
              failure);
          ledger.require(
              !(failure instanceof IllegalArgumentException) || version != 1,
              "a valid command was rejected: %s",
              failure);
          // Only a durable state machine loses small results, when it skips their commands.
          ledger.require(
              !failure.toString().contains("was applied once")
                  || (isDurable() && ledger.isApplied(command)),
              "a result is lost: %s",
              failure);
        });
  }

  private boolean isTyped() {
    return group.options.machine() == Ledger.Kind.TYPED;
  }

  private boolean isDurable() {
    return group.options.machine().name().startsWith("DURABLE");
  }

  CompletableFuture<Integer> query(Caller caller) {
    int before = ledger.size();
    CompletableFuture<String> result =
        isTyped()
            ? caller.client.queryAsync(Ledger.QUERIES, true)
            : caller.client.queryAsync(new byte[1]).thenApply(ledger::decode);
    return watchRead("query", caller, before, result.thenApply(Integer::valueOf));
  }

  CompletableFuture<Integer> read(Process member) {
    int before = ledger.size();
    return watchRead(
        "read",
        Caller.of(member),
        before,
        member.raft.readAsync(() -> member.machine.state.lines()));
  }

  private CompletableFuture<Integer> watchRead(
      String kind, Caller caller, int before, CompletableFuture<Integer> result) {
    return watch(
        caller,
        result,
        (seen, failure) -> {
          if (failure == null) {
            simulation.reached(kind);
            ledger.read(before, seen);
          } else {
            ledger.require(
                failure instanceof NoLeaderException || failure instanceof IllegalStateException,
                "a read has failed with %s",
                failure);
          }
        });
  }

  /** Returns whether all calls of living processes have ended. */
  boolean areDone() {
    open.removeIf(call -> call.result.isDone() || !call.caller.isAlive.getAsBoolean());
    return open.isEmpty();
  }

  boolean areDone(Process member) {
    return open.stream()
        .allMatch(call -> call.result.isDone() || call.caller.client != member.raft.client());
  }
}
