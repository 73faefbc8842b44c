package io.ashlar.examples.course.homework;

import io.ashlar.examples.course.clock.VectorClock;
import io.ashlar.examples.course.homework.quorum.ReadResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client of the learner's store. Beside the context that the store gives it, it keeps the set of
 * writes that this context should stand for, so the rules need no vector clocks of their own.
 */
final class QuorumClient {
  /** A call. Its fields are set when it ends. */
  static final class Call {
    final String description;
    final String key;
    final long startMillis;
    long endMillis;
    boolean isDone;
    boolean hasSucceeded;

    /** The result of a get, sorted. */
    List<String> values = List.of();

    private Call(String description, String key, long startMillis) {
      this.description = description;
      this.key = key;
      this.startMillis = startMillis;
    }

    @Override
    public String toString() {
      return description;
    }
  }

  private final QuorumCluster cluster;
  private final String firstName;
  private final Map<String, VectorClock> contexts = new HashMap<>();
  private final Map<String, Set<String>> seenValues = new HashMap<>();
  private String name;
  private int failedPuts;

  QuorumClient(String name, QuorumCluster cluster) {
    this.cluster = cluster;
    this.name = name;
    firstName = name;
  }

  /** Writes a value, which must be new to the cluster, and requires that to succeed. */
  void put(QuorumHost coordinator, String key, String value) {
    cluster.requireSuccess(startPut(coordinator, key, value));
  }

  /** Reads a key, requires that to succeed, and returns its values, sorted. */
  List<String> get(QuorumHost coordinator, String key) {
    Call call = startGet(coordinator, key);
    cluster.requireSuccess(call);
    return call.values;
  }

  Call startPut(QuorumHost coordinator, String key, String value) {
    Call call = begin("put(" + key + ", " + value + ")", coordinator, key);
    cluster.rules.addWrite(key, value, coordinator.nowMillis(), seen(key));
    VectorClock context = contexts.getOrDefault(key, VectorClock.empty());
    run(
        call,
        coordinator,
        () -> coordinator.node.put(name, key, value, context),
        clock -> {
          cluster.journal.add(key, call + " succeeds");
          cluster.rules.checkAcknowledged(call, value);
          learn(key, clock, List.of(value));
        },
        this::startAgain);
    return call;
  }

  Call startGet(QuorumHost coordinator, String key) {
    Call call = begin("get(" + key + ")", coordinator, key);
    List<String> acknowledged = cluster.rules.acknowledged(key);
    run(
        call,
        coordinator,
        () -> coordinator.node.get(key),
        (ReadResult result) -> {
          call.values = result.values().stream().sorted().toList();
          cluster.journal.add(key, call + " returns " + call.values + " " + result.context());
          cluster.rules.checkRead(call, acknowledged);
          cluster.rules.checkContext(call, result.context());
          learn(key, result.context(), call.values);
        },
        () -> {});
    return call;
  }

  private Call begin(String method, QuorumHost coordinator, String key) {
    Call call = new Call(name + "'s " + method + " via " + coordinator, key, cluster.millis());
    cluster.journal.add(key, call + " begins");
    return call;
  }

  private <T> void run(
      Call call,
      QuorumHost coordinator,
      Supplier<CompletableFuture<T>> method,
      Consumer<T> onSuccess,
      Runnable onTimeout) {
    coordinator.schedule(
        0,
        () -> {
          CompletableFuture<T> future = method.get();
          QuorumCluster.require(future != null, call + " returned null instead of a future.");
          // A future would swallow what its callback throws, so the guard records it.
          var unused =
              future.whenComplete((result, failure) ->
                  cluster.guard(() -> {
                    end(call, result, failure);
                    if (call.hasSucceeded) {
                      onSuccess.accept(result);
                    } else {
                      onTimeout.run();
                    }
                  }));
        });
  }

  private void end(Call call, Object result, Throwable failure) {
    call.isDone = true;
    call.endMillis = cluster.millis();
    call.hasSucceeded = failure == null;
    cluster.journal.focusOn(call.key);
    if (failure == null) {
      QuorumCluster.require(result != null, call + " completed with null.");
      return;
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof TimeoutException)) {
      throw new AssertionError(
          call + " failed with " + cause + ", but only a TimeoutException is allowed.", cause);
    }
    cluster.journal.add(call.key, call + " times out");
  }

  private void learn(String key, VectorClock context, List<String> values) {
    contexts.merge(key, context, VectorClock::merge);
    values.forEach(value -> seen(key).addAll(cluster.rules.historyOf(value)));
  }

  private Set<String> seen(String key) {
    return seenValues.computeIfAbsent(key, absent -> new HashSet<>());
  }

  /** The failed write may exist, and a second write under this name could get the same clock. */
  private void startAgain() {
    name = firstName + (++failedPuts + 1);
    contexts.clear();
    seenValues.clear();
  }
}
