package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.core.Cores;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SessionCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String SESSIONS = "sessions-cb6c7eed1.zip";
  private static final long SESSION = 2;
  private static final int IDLE_MILLIS = 400;

  /** Responds to each command with its index. */
  private static final class Indexes implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[] {(byte) index};
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      return () -> {};
    }

    @Override
    public void restore(Path folder) {}
  }

  @TempDir Path directory;

  private final ReplicatedState state = new ReplicatedState(new Indexes(), 0);

  @Test
  void commandThatIsRetriedAfterAnUpgradeGetsItsStoredResult() throws Exception {
    restore();

    assertThat(state.membership()).isEqualTo(Cores.voters(3));
    assertThat(send(10, 1)).usingRecursiveComparison().isEqualTo(Reply.ok(4, new byte[] {4}));
    assertThat(send(11, 2).bytes()).containsExactly(5);
    assertThat(send(12, 4).bytes()).as("a new command").containsExactly(12);
  }

  @ParameterizedTest
  @CsvSource({"0, OK", "1, EXPIRED"})
  void sessionExpiresAfterTheRestOfItsIdleTime(int lateMillis, Reply.Status status)
      throws Exception {
    restore();

    elapse(10, (int) Sessions.IDLE_MILLIS - IDLE_MILLIS + lateMillis);

    assertThat(send(11, 4).status()).isEqualTo(status);
  }

  private void restore() throws Exception {
    FormatSample.extract(SESSIONS, directory, this::record);
    state.restore(new Snapshot(directory, /* manifest= */ null, /* cost= */ 0));
  }

  private void record() throws Exception {
    state.apply(new Entry(1, 1, Entry.Type.MEMBERSHIP, Cores.voters(3).encode()));
    state.apply(new Entry(SESSION, 1, Entry.Type.SESSION, SessionCommand.OPEN.encode()));
    elapse(3, 100);
    send(4, 1);
    send(5, 2);
    send(6, 3);
    elapse(7, IDLE_MILLIS);
    state.snapshot(directory.resolve("state")).write();
  }

  private Reply send(long index, long sequence) throws IOException {
    SessionCommand command = new SessionCommand(SESSION, sequence, 1, false, new byte[1]);
    return state.apply(new Entry(index, 1, Entry.Type.SESSION, command.encode()));
  }

  private void elapse(long index, int millis) throws IOException {
    state.apply(
        new Entry(index, 1, Entry.Type.TIME, ByteBuffer.allocate(4).putInt(millis).array()));
  }
}
