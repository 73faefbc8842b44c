package io.ashlar.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.StatelessMachine;
import io.ashlar.raft.VirtualGroup;
import io.ashlar.raft.wire.MessageWriter;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SnapshotPiece;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.DeadlineExceededException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a client, and calls that end without a result. */
class CallerTest {
  private static final long NANOS = 10_000_000_000L;

  /** Holds every query until it ends. */
  private static final class Silent implements StatelessMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[0];
    }

    @Override
    public Supplier<byte[]> poll(byte[] query) {
      return () -> null;
    }
  }

  private final VirtualGroup group =
      new VirtualGroup((node, options) -> options.stateMachine(new Silent()));
  private final RaftClient client = group.node("alpha").client();
  private final Caller caller = Caller.of(client);

  @Test
  void emptyOversizedAndLateRequestsAreRejected() {
    for (int size : new int[] {0, Request.MAX_BYTES + 1}) {
      assertThatThrownBy(() -> group.result(client.callAsync(new byte[size])))
          .hasMessageContaining("a request has " + size + " bytes");
    }
    assertThatThrownBy(caller.call(Request.Kind.QUERY, new byte[1], 0)::join)
        .hasCauseInstanceOf(DeadlineExceededException.class);
  }

  @Test
  void callsBeyondTheLimitOfOpenRequestsAreRejected() {
    byte[] large = new byte[Request.MAX_BYTES];
    for (int i = 0; i < 7; i++) {
      assertThat(caller.call(Request.Kind.QUERY, large, NANOS)).isNotDone();
    }
    caller.call(Request.Kind.QUERY, large, NANOS);

    assertThatThrownBy(() -> caller.call(Request.Kind.QUERY, large, NANOS).getNow(null))
        .hasCauseInstanceOf(CallRejectedException.class);
  }

  @Test
  void internalPollEndsWithoutAResult() {
    assertThat(group.result(caller.poll(new byte[1]))).isNull();
  }

  @Test
  void blockingCallInTheEventLoopIsRejected() {
    assertThatThrownBy(() -> client.call(new byte[1]))
        .hasMessageContaining("use the asynchronous method");
  }

  @Test
  void closedCallerFailsNewCallsAndRunsNoTasks() {
    CompletableFuture<Boolean> task = new CompletableFuture<>();
    caller.close("the test has closed it");

    caller.schedule(() -> task.complete(true), 0);

    assertThatThrownBy(() -> group.result(client.callAsync(new byte[1])))
        .hasMessageContaining("the test has closed it");
    group.run(100);
    assertThat(task).isNotDone();
  }

  @Test
  void backupGivesUpIfItsSnapshotKeepsChanging(@TempDir Path directory) {
    AtomicLong ids = new AtomicLong();

    assertThatThrownBy(() ->
            Backup.write(request -> piece(ids.incrementAndGet()), directory.resolve("backup")))
        .isInstanceOf(NoLeaderException.class)
        .hasMessageContaining("backup failed after 5 attempts");
    assertThat(directory).isEmptyDirectory();
  }

  private static byte[] piece(long id) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (ByteBuffer part :
        new MessageWriter().message(new SnapshotPiece(id, 0, 100, new byte[1])).parts()) {
      bytes.write(part.array(), part.position(), part.remaining());
    }
    return bytes.toByteArray();
  }
}
