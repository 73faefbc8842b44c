package io.ashlar.raft.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.SessionExpiredException;
import io.ashlar.raft.UnknownOutcomeException;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SessionCommand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The client side of a session. The test plays the group. */
class SessionTest implements Route {
  private record Sent(SessionCommand command, Consumer<Reply> onReply) {}

  private final Deque<Sent> sent = new ArrayDeque<>();
  private final Session session = new Session(this, () -> this.now, 1 << 20, () -> {});

  private long now;

  @Override
  public boolean tryPrepare(Request.Kind kind) {
    return true;
  }

  @Override
  public void send(Request.Kind kind, byte[] bytes, Consumer<Reply> onReply) {
    sent.add(new Sent(SessionCommand.decode(bytes), onReply));
  }

  @Override
  public void wake() {}

  @Override
  public boolean mustNotBlock() {
    return false;
  }

  @Override
  public String describe() {
    return "";
  }

  private ClientCall newCall() {
    return new ClientCall(Request.Kind.SESSION, new byte[1], /* timeoutNanos= */ 100, () -> now);
  }

  private ClientCall submit(ClientCall call) {
    session.add(call);
    session.pump();
    return call;
  }

  private void succeedAt(long... times) {
    for (long time : times) {
      now = time;
      respond(Reply.Status.OK);
    }
  }

  private List<ClientCall> start(int count) {
    List<ClientCall> calls = Stream.generate(this::newCall).limit(count).toList();
    calls.forEach(session::add);
    session.pump();
    respond(Reply.Status.RETRY);
    respond(Reply.Status.OK);
    return calls;
  }

  private void respond(Reply.Status... statuses) {
    for (Reply.Status status : statuses) {
      sent.remove().onReply.accept(new Reply(status, 7, new byte[0]));
    }
    session.pump();
  }

  @Test
  void commandWhoseCallerHasGivenUpOnlyConsumesItsNumber() {
    List<ClientCall> calls = start(3);
    calls.get(1).expire("").run();

    respond(Reply.Status.UNKNOWN, Reply.Status.RETRY, Reply.Status.RETRY);

    assertThat(sent).extracting(next -> next.command.isVoid()).containsExactly(false, true, false);
    assertThatThrownBy(calls.get(1).result::join).hasCauseInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void expiredSessionFailsOnlyTheCommandsInDoubt() {
    List<ClientCall> calls = start(2);
    respond(Reply.Status.UNKNOWN, Reply.Status.RETRY);
    Sent first = sent.remove();

    respond(Reply.Status.EXPIRED);
    first.onReply.accept(Reply.of(Reply.Status.EXPIRED, ""));
    respond(Reply.Status.OK);
    respond(Reply.Status.LOST);

    assertThatThrownBy(calls.get(0).result::join).hasCauseInstanceOf(SessionExpiredException.class);
    assertThatThrownBy(calls.get(1).result::join).hasMessageContaining("applied once");
  }

  @Test
  void overloadShedsNewCommandsButNoRenewal() {
    start(6);
    succeedAt(1, 20, 40, 60, 101);
    ClientCall renewal = newCall();
    renewal.priority = ClientCall.Priority.RENEWAL;

    ClientCall command = submit(newCall());
    submit(renewal);

    assertThatThrownBy(command.result::join)
        .hasCauseInstanceOf(NoLeaderException.class)
        .hasMessageContaining("had no effect");
    assertThat(renewal.result).isNotDone();
    assertThat(sent).extracting(next -> next.command.sequence()).containsExactly(6L, 7L);
  }

  @Test
  void overloadShedsARejectedCommandButNoneInDoubt() {
    List<ClientCall> calls = start(7);
    succeedAt(1, 20, 40, 60, 101);

    respond(Reply.Status.BUSY, Reply.Status.UNKNOWN);

    assertThatThrownBy(calls.get(5).result::join).hasCauseInstanceOf(NoLeaderException.class);
    assertThat(calls.get(6).result).isNotDone();
  }

  @Test
  void commandIsNotShedWhileSuccessesFitItsTimeout() {
    start(6);
    succeedAt(1, 20, 60, 99, 100);

    assertThat(submit(newCall()).result).isNotDone();
  }

  @Test
  void longRoundTripIsNoOverload() {
    start(4);
    succeedAt(70, 73, 76);

    assertThat(submit(newCall()).result).isNotDone();
  }

  @Test
  void singleStallIsNoOverload() {
    start(5);
    succeedAt(1, 10, 55, 60);

    assertThat(submit(newCall()).result).isNotDone();
  }

  @Test
  void onlyARenewalOvertakesTheBacklog() {
    start(10);
    sent.remove().onReply.accept(Reply.ok(7, new byte[0]).congested(SECONDS.toNanos(5)));
    ClientCall release = newCall();
    release.priority = ClientCall.Priority.RELEASE;
    ClientCall renewal = newCall();
    renewal.priority = ClientCall.Priority.RENEWAL;

    submit(release);
    submit(renewal);

    assertThat(renewal.sequence).isEqualTo(11);
    assertThat(release.sequence).as("the number of a command that was not sent").isZero();
    assertThat(release.result).isNotDone();
  }

  @Test
  void commandThatHasTimedOutKeepsItsBytesInTheWindowUntilItsReply() {
    start(1);
    respond(Reply.Status.OK);
    byte[] large = new byte[600_000];
    submit(new ClientCall(Request.Kind.SESSION, large, 100, () -> now)).expire("").run();

    ClientCall next = submit(new ClientCall(Request.Kind.SESSION, large, 100, () -> now));
    assertThat(next.sequence).as("the number of a command that was not sent").isZero();

    respond(Reply.Status.OK);
    assertThat(next.sequence).isEqualTo(3);
  }

  @Test
  void burstAfterAPauseGetsTheWholeWindowAgain() {
    start(1);
    sent.remove().onReply.accept(Reply.ok(7, new byte[0]).congested(SECONDS.toNanos(5)));
    now = SECONDS.toNanos(3);

    Stream.generate(this::newCall).limit(SessionCommand.WINDOW).forEach(this::submit);

    assertThat(sent).hasSize(SessionCommand.WINDOW);
  }

  @Test
  void lateReplyOfAFormerLeaderIsNoOverload() {
    start(4);
    succeedAt(1);
    Sent late = sent.remove();
    succeedAt(40);
    sent.addFirst(late);
    succeedAt(101);

    assertThat(submit(newCall()).result).isNotDone();
  }

  @Test
  void backlogOfAFormerLeaderIsNoOverload() {
    start(6);
    succeedAt(1, 20, 40, 60, 101);
    respond(Reply.Status.UNKNOWN);

    assertThat(submit(newCall()).result).isNotDone();
  }

  @Test
  void burstBeyondTheWindowIsNotShedWithinHalfOfItsTimeout() {
    List<ClientCall> calls = start(SessionCommand.WINDOW + 10);

    succeedAt(0, 10, 20, 30, 40, 50);

    assertThat(calls).noneMatch(call -> call.result.isCompletedExceptionally());
  }

  @Test
  void closedSessionTellsCallersWhetherTheyMayHaveHadAnEffect() {
    ClientCall doubtful = start(1).get(0);
    ClientCall unsent = newCall();
    session.add(unsent);

    session.abort("closed");

    assertThatThrownBy(doubtful.result::join).hasCauseInstanceOf(UnknownOutcomeException.class);
    assertThatThrownBy(unsent.result::join).hasCauseInstanceOf(IllegalStateException.class);
  }
}
