package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.generated.Stage.Outage;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.Model;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bursts of updates on one key, from one or two processes, so that they share writes and conflict.
 * Some updates delete the key, throw, return a value that cannot be stored, have a short deadline
 * or are cancelled. Each reports the value that its function has last seen, and the history of
 * these values must be linearizable.
 *
 * <p>Without a fault, an update that has no deadline must end with the outcome of its function.
 */
final class SharedWrites {
  static final List<String> SITUATIONS =
      List.of(
          "a shared write",
          "a conflict",
          "a deadline before the write",
          "a deadline during the write",
          "a cancelled update",
          "a burst during an outage",
          Action.APPEND.name(),
          Action.DELETE.name(),
          Action.THROW.name(),
          Action.RETURN_UNSTORABLE.name());

  private static final int ROUNDS = 30;
  private static final int MAX_CALLS_PER_ROUND = 12;
  private static final String ABSENT = "";
  private static final String LONE_SURROGATE = "\ud800";

  private enum Action {
    @Weight(6)
    APPEND,
    DELETE,
    @Weight(2)
    THROW,
    RETURN_UNSTORABLE,
    /** A plain read, which takes no part in shared writes. */
    GET
  }

  private record Input(String key, Action action, String suffix) {}

  /** A string whose every call returns the value that it has found. */
  private static final class Register implements Model<String, Input, String> {
    @Override
    public String initialState() {
      return ABSENT;
    }

    @Override
    public String next(String state, Input input) {
      return switch (input.action()) {
        case APPEND -> state + input.suffix();
        case DELETE -> ABSENT;
        case THROW, RETURN_UNSTORABLE, GET -> state;
      };
    }

    @Override
    public String output(String state, Input input) {
      return state;
    }

    @Override
    public Object partition(Input input) {
      return input.key();
    }
  }

  /** The exception of a function. */
  private static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** One update, and what its function has seen. */
  private final class Update {
    final Input input;
    final boolean hasDeadline;
    final boolean mayFail = isFaulty;
    String seen = ABSENT;
    int runs;

    Update(Input input, boolean hasDeadline) {
      this.input = input;
      this.hasDeadline = hasDeadline;
    }

    @Nullable String apply(@Nullable String value) {
      seen = Objects.toString(value, ABSENT);
      if (++runs > 1) {
        stage.simulation.reached("a conflict");
      }
      if (lastRun != null && lastRun.equals(stage.simulation.elapsed())) {
        stage.simulation.reached("a shared write");
      }
      lastRun = stage.simulation.elapsed();
      return switch (input.action()) {
        case APPEND -> seen + input.suffix();
        case DELETE -> null;
        case RETURN_UNSTORABLE -> LONE_SURROGATE;
        case THROW, GET -> throw new Refusal();
      };
    }

    /** Returns whether the call has ended as its function demands. */
    boolean hasOwnOutcome(@Nullable String result, @Nullable Throwable failure) {
      return switch (input.action()) {
        case APPEND -> failure == null && (seen + input.suffix()).equals(result);
        case DELETE -> failure == null && result == null;
        case RETURN_UNSTORABLE -> failure instanceof CodecException;
        case THROW, GET -> failure instanceof Refusal;
      };
    }
  }

  private final Stage stage;
  private final HistoryRecorder<Input, String> history;
  private final List<String> violations = new ArrayList<>();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();
  private @Nullable Duration lastRun;
  private boolean isFaulty;
  private int written;

  private SharedWrites(Stage stage) {
    this.stage = stage;
    this.history = HistoryRecorder.timedBy(() -> stage.simulation.elapsed().toNanos());
  }

  static SimulationCheck check() {
    return Episode.check(stage -> new SharedWrites(stage).run());
  }

  private void run() {
    stage.form();
    stage.run(1_000);
    for (int round = 0; round < ROUNDS; round++) {
      stage.drawDelays(List.of(1, 1, 2, 5));
      isFaulty = round % 10 == 9;
      // Many unknown outcomes on one key would make its history too costly to check.
      burst("key " + round);
      assertThat(violations).isEmpty();
    }
    LinearizabilityChecker.ofDefaults(new Register()).assertLinearizable(history.history());
    stage.finish();
  }

  private void burst(String key) {
    String victim = stage.any(stage.nodes.members());
    List<String> processes =
        stage.shuffled(Stage.without(stage.processes(), List.of(victim))).subList(0, 2);
    int count = stage.random.nextInt(2, MAX_CALLS_PER_ROUND + 1);
    Runnable endOutage = () -> {};
    for (int i = 0; i < count; i++) {
      if (isFaulty && i == count / 2) {
        endOutage =
            stage.begin(
                stage.any(List.of(Outage.KILLED, Outage.SUSPENDED, Outage.CUT_OFF)), victim);
        stage.simulation.reached("a burst during an outage");
      }
      String process = processes.get(stage.random.nextInt(4) == 0 ? 1 : 0);
      begin(process, new Input(key, Choices.sample(stage.random, Action.class), ++written + ";"));
      stage.run(stage.any(List.of(0, 0, 1, 3, 10)));
    }
    calls.forEach(stage::await);
    calls.clear();
    if (isFaulty) {
      endOutage.run();
      stage.nodes.awaitHealthy();
      stage.reconnect();
      stage.run(1_000);
    }
    begin(CLIENT, new Input(key, Action.GET, ""));
    calls.forEach(stage::await);
  }

  private void begin(String process, Input input) {
    calls.add(
        stage.nodes.begin(
            process,
            at ->
                input.action() == Action.GET
                    ? read(at.conditional(), input)
                    : update(process, at.conditional(), input)));
  }

  private CompletableFuture<Boolean> read(ConditionalBucket<String, String> bucket, Input input) {
    var call = history.invoke(history.newProcess(), input);
    return bucket
        .getAsync(input.key())
        .handle((value, failure) -> {
          if (failure == null) {
            call.ok(Objects.toString(value, ABSENT));
          } else {
            call.fail();
          }
          return true;
        });
  }

  private CompletableFuture<Boolean> update(
      String process, ConditionalBucket<String, String> bucket, Input input) {
    Update update = new Update(input, stage.random.nextInt(4) == 0);
    var call = history.invoke(history.newProcess(), input);
    Supplier<CompletableFuture<String>> start =
        () -> bucket.updateAsync(input.key(), update::apply);
    CompletableFuture<String> future =
        update.hasDeadline ? shortDeadline(process).call(start::get) : start.get();
    if (stage.random.nextInt(15) == 0 && future.cancel(false)) {
      stage.simulation.reached("a cancelled update");
    }
    return future.handle((result, wrapped) -> {
      Throwable failure = wrapped instanceof CompletionException ? wrapped.getCause() : wrapped;
      if (update.hasOwnOutcome(result, failure)) {
        stage.simulation.reached(input.action().name());
        call.ok(update.seen);
        return true;
      }
      boolean isUnknown = failure instanceof UnknownOutcomeException;
      if (isUnknown) {
        call.unknown();
      } else {
        call.fail();
      }
      if (update.hasDeadline) {
        stage.simulation.reached("a deadline " + (isUnknown ? "during" : "before") + " the write");
      }
      boolean mayFail = update.hasDeadline || update.mayFail;
      if (!future.isCancelled() && !(mayFail && isDocumented(failure))) {
        violations.add(input + " has ended with " + result + " and " + failure);
      }
      return true;
    });
  }

  private Deadline shortDeadline(String process) {
    Duration time = Duration.ofMillis(stage.random.nextInt(1, 60));
    return Deadline.after(time, stage.simulation.node(process).clock().ticker());
  }

  private static boolean isDocumented(@Nullable Throwable failure) {
    return failure instanceof KvException
        || failure instanceof OverloadedException
        || failure instanceof DeadlineExceededException;
  }
}
