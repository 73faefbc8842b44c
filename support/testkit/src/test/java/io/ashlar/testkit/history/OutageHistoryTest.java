package io.ashlar.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.history.KeyValueModel.Append;
import io.ashlar.testkit.history.KeyValueModel.Get;
import io.ashlar.testkit.history.MutexModel.TryLock;
import io.ashlar.testkit.history.MutexModel.Unlock;
import io.ashlar.testkit.history.RegisterModel.CompareAndSet;
import io.ashlar.testkit.history.RegisterModel.Read;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Histories of an outage: many operations of unknown outcome, then reads. All must be decided. */
class OutageHistoryTest {
  private static final int CLIENTS = 16;
  private static final long FEW_STEPS = 20_000;

  /** A naive search needs more than a million steps for ten appends. */
  @Test
  void decidesAppendsThatALaterReadShows() {
    HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder = new HistoryRecorder<>();
    List<String> appended = appends(recorder, 0);
    recorder.invoke(CLIENTS, new Get("key")).ok(Reply.value(shuffled(appended, 12)));

    assertThat(decide(new KeyValueModel(), recorder)).isEqualTo(Verdict.Kind.LINEARIZABLE);
  }

  @Test
  void decidesTwoOutagesWithAnAppendBetweenThem() {
    HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder = new HistoryRecorder<>();
    String first = shuffled(appends(recorder, 0), 9);
    recorder.invoke(CLIENTS, new Append("key", "|")).ok(Reply.done());
    String second = shuffled(appends(recorder, CLIENTS), 7);
    recorder.invoke(CLIENTS, new Get("key")).ok(Reply.value(first + "|" + second));

    assertThat(decide(new KeyValueModel(), recorder)).isEqualTo(Verdict.Kind.LINEARIZABLE);
  }

  @Test
  void findsTheAppendThatWasLost() {
    HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder = new HistoryRecorder<>();
    recorder.invoke(CLIENTS, new Append("key", "confirmed")).ok(Reply.done());
    List<String> appended = appends(recorder, 0);
    recorder.invoke(CLIENTS, new Get("key")).ok(Reply.value(shuffled(appended, 12)));

    Verdict<String, KeyValueModel.Input, Reply<String>> verdict =
        LinearizabilityChecker.ofDefaults(new KeyValueModel()).check(recorder.history());

    assertThat(verdict.kind()).isEqualTo(Verdict.Kind.VIOLATION);
    assertThat(((Verdict.Violation<?, ?, ?>) verdict).prefix())
        .as("what can be explained is part of the evidence")
        .isNotEmpty();
  }

  @Test
  void decidesIncrementsOfUnknownOutcome() {
    HistoryRecorder<RegisterModel.Input<Integer>, Reply<Integer>> recorder =
        new HistoryRecorder<>();
    for (int i = 0; i < CLIENTS; i++) {
      recorder.invoke(i, new CompareAndSet<>(i, i + 1)).unknown();
    }
    recorder.invoke(CLIENTS, new Read<>()).ok(Reply.value(12));

    assertThat(decide(new RegisterModel<>(0), recorder)).isEqualTo(Verdict.Kind.LINEARIZABLE);
  }

  @Test
  void decidesLocksOfUnknownOutcome() {
    HistoryRecorder<MutexModel.Input, Reply<String>> recorder = new HistoryRecorder<>();
    for (int i = 0; i < CLIENTS; i++) {
      recorder.invoke(i, new TryLock("o" + i)).unknown();
      recorder.invoke(CLIENTS + i, new Unlock("o" + i)).unknown();
    }
    recorder.invoke(2 * CLIENTS, new TryLock("last")).ok(Reply.rejected());
    recorder.invoke(2 * CLIENTS, new TryLock("last")).ok(Reply.done());

    assertThat(decide(new MutexModel(), recorder)).isEqualTo(Verdict.Kind.LINEARIZABLE);
  }

  private static List<String> appends(
      HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder, int firstClient) {
    List<String> appended = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      String text = "<" + (firstClient + i) + ">";
      appended.add(text);
      recorder.invoke(firstClient + i, new Append("key", text)).unknown();
    }
    return appended;
  }

  private static String shuffled(List<String> texts, int count) {
    List<String> shuffled = new ArrayList<>(texts);
    Collections.shuffle(shuffled, new Random(1));
    return String.join("", shuffled.subList(0, count));
  }

  private static <S, I, O> Verdict.Kind decide(
      Model<S, I, O> model, HistoryRecorder<I, O> recorder) {
    Verdict<S, I, O> verdict = LinearizabilityChecker.ofDefaults(model).check(recorder.history());
    assertThat(verdict.steps()).isLessThan(FEW_STEPS);
    return verdict.kind();
  }
}
