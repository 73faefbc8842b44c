package io.ashlar.raft.engine;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.client.Timeouts;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** An entry on its way into the log. Confined to the event loop, except for {@link #complete}. */
abstract class Proposal {
  final Request.Kind kind;
  final byte[] command;

  /** The position in this leader's log, once it is appended. */
  long index;

  long term;
  long appendedAtNanos;

  private Proposal(Request.Kind kind, byte[] command) {
    this.kind = kind;
    this.command = command;
  }

  /** Reports the outcome. Called by any thread, possibly again with an unknown outcome. */
  abstract void complete(Reply reply);

  /** One attempt of a client or of a follower, which retries by itself. */
  static final class Attempt extends Proposal {
    final boolean mayForward;
    private final Consumer<Reply> onReply;
    private final AtomicBoolean isComplete = new AtomicBoolean();

    Attempt(Request.Kind kind, byte[] command, boolean mayForward, Consumer<Reply> onReply) {
      super(kind, command);
      this.mayForward = mayForward;
      this.onReply = onReply;
    }

    @Override
    void complete(Reply reply) {
      if (!isComplete.getAndSet(true)) {
        onReply.accept(reply);
      }
    }
  }

  /** A call of {@code proposeAsync} on this member. */
  static final class Call extends Proposal implements Timeouts.Call {
    final CompletableFuture<ProposalResult> result = new CompletableFuture<>();
    private final long timeoutNanos;

    /** Whether no attempt is in progress, so that the command certainly has no effect yet. */
    boolean isWaiting;

    boolean isExpired;

    Call(byte[] command, long timeoutNanos) {
      super(Request.Kind.COMMAND, command);
      this.timeoutNanos = timeoutNanos;
    }

    @Override
    void complete(Reply reply) {
      result.complete(
          switch (reply.status()) {
            case OK -> new ProposalResult.Committed(reply.index(), reply.bytes());
            case RETRY, BUSY -> new ProposalResult.Dropped(reply.reason());
            case REJECTED -> new ProposalResult.Rejected(reply.reason());
            default -> new ProposalResult.Unknown(reply.reason());
          });
    }

    @Override
    public boolean isDone() {
      return result.isDone();
    }

    @Override
    public long timeoutNanos() {
      return timeoutNanos;
    }

    @Override
    public Runnable expire(String situation) {
      isExpired = true;
      ProposalResult outcome =
          isWaiting
              ? new ProposalResult.NotLeader(Optional.empty())
              : new ProposalResult.Unknown(
                  "no result within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
      return () -> result.complete(outcome);
    }
  }
}
