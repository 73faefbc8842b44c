package io.ashlar.raft.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SessionCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private Sessions sessions = new Sessions();
  private final List<String> applied = new ArrayList<>();
  private long index;

  private long open() {
    return sessions.apply(++index, SessionCommand.OPEN, command -> Sessions.LOST).index();
  }

  private Reply send(long session, long sequence, long firstOpen, String command) {
    return sessions.apply(
        ++index,
        new SessionCommand(session, sequence, firstOpen, false, command.getBytes(UTF_8)),
        bytes -> {
          applied.add(command);
          return Reply.ok(index, bytes);
        });
  }

  @Test
  void retriedCommandIsAppliedOnceAndInOrder() {
    long session = open();

    assertThat(send(session, 2, 1, "b").status()).isEqualTo(Reply.Status.RETRY);
    send(session, 1, 1, "a");
    send(session, 2, 1, "b");
    assertThat(send(session, 1, 1, "a").reason()).isEqualTo("a");
    send(session, 4, 4, "d");

    assertThat(send(session, 3, 3, "abandoned").status()).isEqualTo(Reply.Status.LOST);
    assertThat(applied).containsExactly("a", "b", "d");
  }

  @Test
  void sessionsExpireByTimeAndByCount() {
    long idle = open();
    sessions.elapse(Sessions.IDLE_MILLIS + 1);
    long oldest = open();
    long used = open();
    for (int i = 1; i < Sessions.MAX_SESSIONS; i++) {
      open();
    }

    assertThat(send(idle, 1, 1, "a").status()).isEqualTo(Reply.Status.EXPIRED);
    assertThat(send(oldest, 1, 1, "a").status()).isEqualTo(Reply.Status.EXPIRED);
    assertThat(send(used, 1, 1, "a").status()).isEqualTo(Reply.Status.OK);
  }

  @Test
  void snapshotHasTheResults() throws IOException {
    long session = open();
    send(session, 1, 1, "a");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    sessions.write(new DataOutputStream(bytes));

    sessions = Sessions.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));

    assertThat(send(session, 1, 1, "a").reason()).isEqualTo("a");
    assertThat(applied).hasSize(1);
  }
}
