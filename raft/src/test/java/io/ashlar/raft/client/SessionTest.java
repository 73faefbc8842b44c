package io.ashlar.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
  private final Session session = new Session(this, 1 << 20, () -> {});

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

  private List<ClientCall> start(int count) {
    List<ClientCall> calls =
        Stream.generate(() -> new ClientCall(Request.Kind.SESSION, new byte[1], 1, () -> 0))
            .limit(count)
            .toList();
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
  void closedSessionTellsCallersWhetherTheyMayHaveHadAnEffect() {
    ClientCall doubtful = start(1).get(0);
    ClientCall unsent = new ClientCall(Request.Kind.SESSION, new byte[1], 1, () -> 0);
    session.add(unsent);

    session.abort("closed");

    assertThatThrownBy(doubtful.result::join).hasCauseInstanceOf(UnknownOutcomeException.class);
    assertThatThrownBy(unsent.result::join).hasCauseInstanceOf(IllegalStateException.class);
  }
}
