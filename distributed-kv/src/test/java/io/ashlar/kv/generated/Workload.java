package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.Context;
import io.ashlar.kv.KvException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.Versions;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.Simulation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Callers that use all kinds of buckets through any process, and the checks of what they see.
 *
 * <p>Most calls go to two hot keys, where they overlap. The others go to cold keys, whose values
 * stay long enough to be lost, and whose tombstones long enough to be purged.
 */
final class Workload {
  private static final String REVIVAL =
      "a caller reads a value, deletes it, reads nothing, and reads the value again";

  private static final int CALLERS = 3;
  private static final int HOT_KEYS = 2;
  private static final int KEYS = 14;

  /** A call never ends if its process dies. */
  private static final long PATIENCE_SECONDS = 7;

  private final Simulation simulation;
  private final SimulatedNodes nodes;
  private final SeededRandom random;
  private final HistoryRecorder<KeyValueModel.Input, Reply<String>> history;
  private final Calls timestamped = new Calls(SimulatedNodes.MAX_SKEW.multipliedBy(2));
  private final SiblingWrites siblings = new SiblingWrites();

  /** Reads of some time ago, for slow writers. */
  private final Map<String, Versions<String>> oldReads = new HashMap<>();

  /** A recent value of each conditional key, so that about half of the conditions hold. */
  private final Map<String, String> guesses = new HashMap<>();

  private @Nullable String violation;
  private boolean isCalling = true;
  private boolean expectsFullDisks;
  private boolean isConditionalOnly;

  /** Keeps the keys of the conditional bucket apart in the history. */
  private String conditionalPrefix = "conditional ";

  private int maxPauseMillis = 250;
  private String padding = "";
  private int written;
  private int calls;
  private int successes;

  Workload(Simulation simulation, SimulatedNodes nodes) {
    this.simulation = simulation;
    this.nodes = nodes;
    this.random = simulation.random("callers");
    this.history = HistoryRecorder.timedBy(this::now);
  }

  void start() {
    IntStream.range(0, CALLERS).forEach(caller -> callLater());
  }

  /** Starts twice as many callers, which hardly pause, and whose values have some more bytes. */
  void startDensely(int paddingBytes) {
    maxPauseMillis = 10;
    padding = " ".repeat(paddingBytes);
    start();
    start();
  }

  void useOnlyTheConditionalBucket() {
    isConditionalOnly = true;
  }

  /** Many unknown outcomes on one key would make its history too costly to check. */
  void switchToNewConditionalKeys() {
    conditionalPrefix += "+";
  }

  void expectFullDisks() {
    expectsFullDisks = true;
  }

  void stop() {
    isCalling = false;
  }

  private long now() {
    return simulation.elapsed().toNanos();
  }

  private void callLater() {
    simulation
        .executor()
        .schedule(this::call, random.nextInt(maxPauseMillis), TimeUnit.MILLISECONDS);
  }

  private void call() {
    if (violation != null) {
      throw new AssertionError(violation);
    } else if (!isCalling) {
      return;
    }
    List<String> members = nodes.members();
    String name =
        members.isEmpty() || random.nextInt(4) == 0
            ? SimulatedNodes.CLIENT
            : members.get(random.nextInt(members.size()));
    Incarnation at = nodes.incarnation(name);
    if (at == null) {
      callLater();
      return;
    }
    String key = "k" + random.nextInt(random.nextInt(3) == 0 ? KEYS : HOT_KEYS);
    CompletableFuture<Object> ended = new CompletableFuture<>();
    Future<?> patience =
        simulation
            .executor()
            .schedule(() -> ended.complete(null), PATIENCE_SECONDS, TimeUnit.SECONDS);
    ended.thenRun(() -> {
      patience.cancel(false);
      callLater();
    });
    nodes.execute(
        name, () -> anyCall(at, key).whenComplete((result, failure) -> ended.complete(null)));
  }

  private enum Step {
    @Weight(4)
    PUT,
    DELETE,
    @Weight(3)
    GET,
    @Weight(2)
    READ_DELETE_READ,
    @Weight(2)
    PUT_TIMESTAMPED,
    GET_TIMESTAMPED,
    @Weight(3)
    REPLACE_SIBLINGS
  }

  private CompletableFuture<?> anyCall(Incarnation at, String key) {
    if (isConditionalOnly || random.nextInt(4) == 0) {
      return anyConditionalCall(at.conditional(), conditionalPrefix + key);
    }
    return switch (Choices.sample(random, Step.class)) {
      case PUT -> write(at, key, "v" + ++written + padding);
      case DELETE -> write(at, key, null);
      case GET -> read(at, key);
      case READ_DELETE_READ -> readDeleteRead(at, key);
      case PUT_TIMESTAMPED -> writeTimestamped(at, key);
      case GET_TIMESTAMPED -> readTimestamped(at, key);
      case REPLACE_SIBLINGS ->
          readSiblings(at, key).thenCompose(read -> replaceSiblings(at, key, read));
    };
  }

  /** Counts the outcome of a call. */
  private <T> CompletableFuture<T> counted(String kind, CompletableFuture<T> call) {
    calls++;
    return call.whenComplete((result, failure) -> {
      successes += failure == null ? 1 : 0;
      simulation.reached(failure == null ? kind : causeOf(failure).getClass().getSimpleName());
      if (failure != null && !isExpected(causeOf(failure))) {
        violation = "a call has failed with " + failure;
      }
    });
  }

  private boolean isExpected(Throwable failure) {
    return (failure instanceof KvException && failure.getClass() != KvException.class)
        || (failure instanceof OverloadedException
            && (expectsFullDisks || failure.getMessage().contains("came first")));
  }

  private static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  private static boolean hadNoEffect(@Nullable Throwable failure) {
    return failure != null && !(causeOf(failure) instanceof UnknownOutcomeException);
  }

  // Linearizable

  private CompletableFuture<?> write(Incarnation at, String key, @Nullable String value) {
    var call =
        history.invoke(
            history.newProcess(),
            value == null ? new KeyValueModel.Delete(key) : new KeyValueModel.Put(key, value));
    return counted(
            "write",
            value == null ? at.linear().deleteAsync(key) : at.linear().putAsync(key, value))
        .whenComplete((done, failure) -> {
          if (failure == null) {
            call.ok(Reply.done());
          } else if (hadNoEffect(failure)) {
            call.fail();
          } else {
            call.unknown();
          }
        });
  }

  private CompletableFuture<String> read(Incarnation at, String key) {
    var call = history.invoke(history.newProcess(), new KeyValueModel.Get(key));
    return counted("read", at.linear().getAsync(key))
        .thenApply(value -> Objects.toString(value, ""))
        .whenComplete((value, failure) -> {
          if (failure == null) {
            call.ok(Reply.value(value));
          } else {
            call.fail();
          }
        });
  }

  /**
   * With one write of another caller, this is a history of five calls that a second stamp breaks.
   */
  private CompletableFuture<?> readDeleteRead(Incarnation at, String key) {
    return read(at, key)
        .thenCompose(first ->
            write(at, key, null)
                .thenCompose(done -> read(at, key))
                .thenCompose(second ->
                    read(at, key)
                        .thenAccept(third -> {
                          if (!first.isEmpty() && second.isEmpty() && third.equals(first)) {
                            violation = REVIVAL + ": " + key + "=" + first;
                          }
                        })));
  }

  // Conditional

  private enum ConditionalStep {
    PUT,
    DELETE,
    PUT_IF_ABSENT,
    @Weight(2)
    COMPARE_AND_SET,
    COMPARE_AND_DELETE,
    @Weight(2)
    UPDATE,
    @Weight(4)
    GET
  }

  /** An update appends, so the history would show if it were applied twice. */
  private CompletableFuture<?> anyConditionalCall(
      ConditionalBucket<String, String> bucket, String key) {
    String value = "c" + ++written + padding + ";";
    String guess = guesses.getOrDefault(key, "none");
    return switch (Choices.sample(random, ConditionalStep.class)) {
      case PUT ->
          recorded(
              "conditional put",
              new KeyValueModel.Put(key, value),
              () -> bucket.putAsync(key, value).thenApply(done -> guessed(key, value, true)));
      case DELETE ->
          recorded(
              "conditional delete",
              new KeyValueModel.Delete(key),
              () -> bucket.deleteAsync(key).thenApply(done -> Reply.done()));
      case PUT_IF_ABSENT ->
          recorded(
              "putIfAbsent",
              new KeyValueModel.CompareAndSet(key, "", value),
              () ->
                  bucket
                      .putIfAbsentAsync(key, value)
                      .thenApply(isDone -> guessed(key, value, isDone)));
      case COMPARE_AND_SET ->
          recorded(
              "compareAndSet",
              new KeyValueModel.CompareAndSet(key, guess, value),
              () ->
                  bucket
                      .compareAndSetAsync(key, guess, value)
                      .thenApply(isDone -> guessed(key, value, isDone)));
      case COMPARE_AND_DELETE ->
          recorded(
              "compareAndDelete",
              new KeyValueModel.CompareAndSet(key, guess, ""),
              () -> bucket.compareAndDeleteAsync(key, guess).thenApply(Reply::doneIf));
      case UPDATE ->
          recorded(
              "update",
              new KeyValueModel.Append(key, value),
              () ->
                  bucket
                      .updateAsync(key, old -> Objects.toString(old, "") + value)
                      .thenApply(result -> guessed(key, result, true)));
      case GET -> readConditional(bucket, key);
    };
  }

  private CompletableFuture<?> readConditional(
      ConditionalBucket<String, String> bucket, String key) {
    return recorded(
        "conditional read",
        new KeyValueModel.Get(key),
        () ->
            bucket
                .getAsync(key)
                .thenApply(value -> {
                  guessed(key, value, value != null);
                  return Reply.value(Objects.toString(value, ""));
                }));
  }

  private Reply<String> guessed(String key, String value, boolean isPresent) {
    if (isPresent) {
      guesses.put(key, value);
    }
    return Reply.doneIf(isPresent);
  }

  private CompletableFuture<?> recorded(
      String kind, KeyValueModel.Input input, Supplier<CompletableFuture<Reply<String>>> action) {
    var call = history.invoke(history.newProcess(), input);
    return counted(kind, action.get())
        .whenComplete((reply, failure) -> {
          if (failure == null) {
            simulation.reached(kind + (reply.equals(Reply.rejected()) ? " has failed" : ""));
            call.ok(reply);
          } else if (hadNoEffect(failure)) {
            call.fail();
          } else {
            call.unknown();
          }
        });
  }

  // Last write wins

  private CompletableFuture<?> writeTimestamped(Incarnation at, String key) {
    String value = random.nextInt(3) == 0 ? null : "t" + ++written + padding;
    Calls.Call call = timestamped.begin(key, true, value, now());
    return counted(
            "timestamped write",
            value == null ? at.last().deleteAsync(key) : at.last().putAsync(key, value))
        .whenComplete((done, failure) -> {
          call.end = failure == null ? now() : Calls.NEVER;
          call.rejected = hadNoEffect(failure);
        });
  }

  private CompletableFuture<?> readTimestamped(Incarnation at, String key) {
    Calls.Call call = timestamped.begin(key, false, null, now());
    return counted("timestamped read", at.last().getAsync(key))
        .thenAccept(value -> {
          call.value = value;
          call.end = now();
        });
  }

  // Siblings

  private CompletableFuture<Versions<String>> readSiblings(Incarnation at, String key) {
    long start = now();
    return counted("read of siblings", at.all().getAsync(key))
        .thenApply(versions -> {
          if (versions.values().size() > 1) {
            simulation.reached("siblings");
          }
          violation =
              violation != null ? violation : siblings.violation(key, versions.values(), start);
          return versions;
        });
  }

  private CompletableFuture<?> replaceSiblings(Incarnation at, String key, Versions<String> fresh) {
    Versions<String> used = random.nextInt(5) == 0 ? oldReads.getOrDefault(key, fresh) : fresh;
    if (random.nextInt(4) == 0) {
      oldReads.put(key, fresh);
    }
    Context context = Context.parse(used.context().token());
    String value = random.nextInt(3) == 0 ? null : "s" + ++written + padding;
    SiblingWrites.Write write = siblings.begin(key, value, used.values(), now());
    return counted(
            "write of siblings",
            value == null
                ? at.all().deleteAsync(key, context)
                : at.all().putAsync(key, value, context))
        .whenComplete((done, failure) -> {
          write.end = failure == null ? now() : Calls.NEVER;
          write.rejected = hadNoEffect(failure);
        });
  }

  /** Reads all keys of a healthy cluster, and checks the whole history. */
  void check() {
    CompletableFuture<?> reads =
        nodes.call(
            nodes.members().get(0),
            at ->
                CompletableFuture.allOf(
                    IntStream.range(0, KEYS)
                        .mapToObj(i -> "k" + i)
                        .flatMap(key ->
                            Stream.of(
                                read(at, key),
                                readTimestamped(at, key),
                                readSiblings(at, key),
                                readConditional(at.conditional(), conditionalPrefix + key)))
                        .toArray(CompletableFuture<?>[]::new)));
    assertThat(violation).isNull();
    assertThat(reads).isCompleted();
    assertThat(timestamped.violation()).isNull();
    LinearizabilityChecker.ofDefaults(new KeyValueModel()).assertLinearizable(history.history());
    assertThat(successes).as("calls that have succeeded").isGreaterThan(calls / 10);
  }
}
