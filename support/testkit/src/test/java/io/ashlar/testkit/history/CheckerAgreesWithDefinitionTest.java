package io.ashlar.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generated histories of a few operations, judged by the checker and by trying every order.
 *
 * <p>A failure names its seed; {@code -Dashlar.seed=N} runs that one alone, {@code -Psoak} many
 * more.
 */
@Tag("jdk")
@Tag("long")
class CheckerAgreesWithDefinitionTest {
  private static final int HISTORIES = Tier.select(6_000, 6_000, 2_000_000);
  private static final int MAX_OPERATIONS = 7;

  private enum RegisterCall {
    WRITE,
    COMPARE_AND_SET,
    @Weight(2)
    READ
  }

  private enum MapCall {
    PUT,
    @Weight(2)
    APPEND,
    @Weight(2)
    GET
  }

  private enum MostlyAppends {
    DELETE,
    COMPARE_AND_SET,
    @Weight(5)
    APPEND,
    @Weight(5)
    GET
  }

  private enum LockCall {
    LOCK,
    TRY_LOCK,
    UNLOCK
  }

  private enum Ending {
    FAILED,
    @Weight(3)
    UNKNOWN,
    RANDOM_RESPONSE,
    @Weight(5)
    CORRECT_RESPONSE
  }

  @Test
  void onRegisters() {
    compareOnAll(
        new RegisterModel<>(0),
        random ->
            switch (Choices.sample(random, RegisterCall.class)) {
              case WRITE -> new RegisterModel.Write<>(random.nextInt(3));
              case COMPARE_AND_SET ->
                  new RegisterModel.CompareAndSet<>(random.nextInt(3), random.nextInt(3));
              case READ -> new RegisterModel.Read<>();
            },
        (random, input) ->
            input instanceof RegisterModel.Read
                ? Reply.value(random.nextInt(3))
                : Reply.doneIf(input instanceof RegisterModel.Write || random.nextBoolean()));
  }

  @Test
  void onAMapWithAppend() {
    compareOnAll(
        new KeyValueModel(),
        random -> {
          String key = "k" + random.nextInt(2);
          String value = "" + (char) ('a' + random.nextInt(2));
          return switch (Choices.sample(random, MapCall.class)) {
            case PUT -> new KeyValueModel.Put(key, value);
            case APPEND -> new KeyValueModel.Append(key, value);
            case GET -> new KeyValueModel.Get(key);
          };
        },
        (random, input) ->
            input instanceof KeyValueModel.Get
                ? Reply.value(List.of("", "a", "b", "ab", "ba", "aa").get(random.nextInt(6)))
                : Reply.done());
  }

  /** Without puts and deletes, the checker abandons states that contradict a later response. */
  @Test
  void onAMapWithMostlyAppends() {
    compareOnAll(
        new KeyValueModel(),
        random -> {
          String value = "" + (char) ('a' + random.nextInt(3));
          return switch (Choices.sample(random, MostlyAppends.class)) {
            case DELETE -> new KeyValueModel.Delete("k");
            case COMPARE_AND_SET -> new KeyValueModel.CompareAndSet("k", value, "b");
            case APPEND -> new KeyValueModel.Append("k", value);
            case GET -> new KeyValueModel.Get("k");
          };
        },
        (random, input) ->
            input instanceof KeyValueModel.Get
                ? Reply.value(List.of("", "a", "b", "ab", "ba", "abc").get(random.nextInt(6)))
                : input instanceof KeyValueModel.CompareAndSet
                    ? Reply.doneIf(random.nextBoolean())
                    : Reply.done());
  }

  @Test
  void onALock() {
    compareOnAll(
        new MutexModel(),
        random -> {
          String owner = "o" + random.nextInt(2);
          return switch (Choices.sample(random, LockCall.class)) {
            case LOCK -> new MutexModel.Lock(owner);
            case TRY_LOCK -> new MutexModel.TryLock(owner);
            case UNLOCK -> new MutexModel.Unlock(owner);
          };
        },
        (random, input) -> Reply.doneIf(input instanceof MutexModel.Lock || random.nextInt(3) > 0));
  }

  private static <S, I, O> void compareOnAll(
      Model<S, I, O> model, Function<Random, I> inputs, BiFunction<Random, I, O> outputs) {
    SeedRange seeds = SeedRange.select(1, HISTORIES);
    int[] found = new int[2];
    seeds.forEach(seed -> {
      List<Operation<I, O>> operations = generate(new Random(seed), model, inputs, outputs);
      boolean expected =
          operations.stream()
              .collect(Collectors.groupingBy(operation -> model.partition(operation.input())))
              .values()
              .stream()
              .allMatch(part -> BruteForce.isLinearizable(model, part));
      Verdict<S, I, O> verdict =
          LinearizabilityChecker.ofDefaults(model).check(new History<>(operations));
      assertThat(verdict.kind())
          .as("seed %s of %s", seed, operations)
          .isEqualTo(expected ? Verdict.Kind.LINEARIZABLE : Verdict.Kind.VIOLATION);
      found[expected ? 1 : 0]++;
      if (verdict instanceof Verdict.Linearizable<S, I, O> linearizable) {
        requireExplained(model, linearizable, operations, seed);
      } else if (verdict instanceof Verdict.Violation<S, I, O> violation) {
        requireEvidence(model, violation, seed);
      }
    });
    if (!SeedRange.isReplay()) {
      assertThat(found[0]).as("violations among the histories").isGreaterThan(HISTORIES / 10);
      assertThat(found[1]).as("others among the histories").isGreaterThan(HISTORIES / 10);
    }
  }

  /**
   * Half of the responses are what a correct object would have said, so that histories are neither
   * all wrong nor all right.
   */
  private static <S, I, O> List<Operation<I, O>> generate(
      Random random,
      Model<S, I, O> model,
      Function<Random, I> inputs,
      BiFunction<Random, I, O> outputs) {
    List<Operation<I, O>> operations = new ArrayList<>();
    int count = 1 + random.nextInt(MAX_OPERATIONS);
    Map<Object, S> states = new HashMap<>();
    for (int i = 0; i < count; i++) {
      I input = inputs.apply(random);
      S state = states.getOrDefault(model.partition(input), model.initialState());
      long invoked = 4L * i - random.nextInt(8);
      long returned = 4L * i + random.nextInt(8);
      Ending ending = Choices.sample(random, Ending.class);
      if (ending == Ending.FAILED) {
        operations.add(Operation.failed(i, input, invoked, returned));
        continue;
      }
      S next = model.next(state, input);
      if (ending == Ending.UNKNOWN) {
        operations.add(Operation.unknown(i, input, invoked));
        if (next != null && random.nextBoolean()) {
          states.put(model.partition(input), next);
        }
      } else {
        O output =
            next == null || ending == Ending.RANDOM_RESPONSE
                ? outputs.apply(random, input)
                : model.output(state, input);
        operations.add(Operation.ok(i, input, output, invoked, returned));
        states.put(model.partition(input), next != null ? next : state);
      }
    }
    return operations;
  }

  private static <S, I, O> void requireExplained(
      Model<S, I, O> model,
      Verdict.Linearizable<S, I, O> verdict,
      List<Operation<I, O>> operations,
      long seed) {
    List<Operation<I, O>> ordered =
        verdict.orders().values().stream().flatMap(List::stream).toList();
    assertThat(ordered)
        .as("seed %s", seed)
        .doesNotHaveDuplicates()
        .containsAll(operations.stream().filter(o -> o.outcome() == Operation.Outcome.OK).toList());
    verdict.orders().values().forEach(order -> requireLegal(model, order, seed));
  }

  private static <S, I, O> void requireEvidence(
      Model<S, I, O> model, Verdict.Violation<S, I, O> violation, long seed) {
    requireLegal(model, violation.prefix().stream().map(Verdict.Step::operation).toList(), seed);
    assertThat(violation.candidates())
        .as("seed %s", seed)
        .anyMatch(candidate -> candidate.operation().equals(violation.deadline()))
        .noneMatch(candidate -> candidate.operation().output().equals(candidate.wouldReturn()));
  }

  private static <S, I, O> void requireLegal(
      Model<S, I, O> model, List<Operation<I, O>> order, long seed) {
    S state = model.initialState();
    for (int i = 0; i < order.size(); i++) {
      Operation<I, O> operation = order.get(i);
      if (operation.output() != null) {
        assertThat(operation.output())
            .as("seed %s", seed)
            .isEqualTo(model.output(state, operation.input()));
      }
      state = model.next(state, operation.input());
      assertThat(state).as("seed %s", seed).isNotNull();
      for (Operation<I, O> earlier : order.subList(0, i)) {
        assertThat(operation.returned())
            .as("seed %s", seed)
            .isGreaterThanOrEqualTo(earlier.invoked());
      }
    }
  }
}
