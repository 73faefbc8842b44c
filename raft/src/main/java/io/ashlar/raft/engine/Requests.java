package io.ashlar.raft.engine;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.wire.Change;
import io.ashlar.raft.wire.MemberReport;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SnapshotFetch;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Serves the requests of this member's client, of outside clients and of followers. Confined to the
 * event loop, except for the queue of replies.
 */
final class Requests {
  /**
   * Many small requests can each have a large result, so queued results have a limit of their own.
   */
  private static final long MAX_QUEUED_REPLY_BYTES = RaftSettings.bufferBytes();

  private static final Reply BUSY =
      Reply.of(Reply.Status.BUSY, "too many results are waiting to be sent");

  /** The parts of the engine that do the work. */
  record Parts(
      RaftCore core,
      Proposals proposals,
      Queries queries,
      Applier applier,
      Forwarding forwarding,
      Reconfiguration reconfiguration,
      Snapshots snapshots,
      Description description) {}

  private final Parts parts;
  private final Runnable wake;

  /** Replies on their way to the event loop. */
  private final Queue<Runnable> replies = new ConcurrentLinkedQueue<>();

  private final AtomicLong queuedReplyBytes = new AtomicLong();

  Requests(Parts parts, Runnable wake) {
    this.parts = parts;
    this.wake = wake;
  }

  /**
   * Makes one attempt.
   *
   * @param mayForward false for a request that a follower has forwarded already
   * @param onReply is called in a later iteration of the event loop
   */
  void serve(Request.Kind kind, byte[] bytes, boolean mayForward, Consumer<Reply> onReply) {
    Consumer<Reply> queueReply = reply -> enqueue(reply, onReply);
    try {
      switch (kind) {
        case COMMAND, SESSION ->
            parts.proposals.submit(new Proposal.Attempt(kind, bytes, mayForward, queueReply));
        case QUERY, IMMEDIATE_QUERY ->
            afterReadIndex(() -> query(kind, bytes, queueReply), queueReply);
        case BACKUP -> backup(SnapshotFetch.decode(ByteBuffer.wrap(bytes)), queueReply);
        default -> onLeader(kind, bytes, mayForward, queueReply);
      }
    } catch (CodecException e) {
      queueReply.accept(
          Reply.of(Reply.Status.REJECTED, "the request is malformed: " + e.getMessage()));
    }
  }

  /**
   * Queues a reply for the event loop. A large result is withheld if the queue is full, and the
   * client then retries its request. Called by any thread.
   */
  private void enqueue(Reply reply, Consumer<Reply> onReply) {
    if (!reply.isLarge()) {
      replies.add(() -> onReply.accept(reply));
    } else if (queuedReplyBytes.get() > MAX_QUEUED_REPLY_BYTES) {
      replies.add(() -> onReply.accept(Reply.WITHHELD));
    } else {
      queuedReplyBytes.addAndGet(reply.bytes().length);
      replies.add(() -> {
        queuedReplyBytes.addAndGet(-reply.bytes().length);
        onReply.accept(reply);
      });
    }
    wake.run();
  }

  private void query(Request.Kind kind, byte[] bytes, Consumer<Reply> onReply) {
    if (queuedReplyBytes.get() > MAX_QUEUED_REPLY_BYTES) {
      onReply.accept(BUSY);
    } else {
      parts.applier.poll(kind, bytes, onReply);
    }
  }

  private void onLeader(
      Request.Kind kind, byte[] bytes, boolean mayForward, Consumer<Reply> onReply) {
    if (kind == Request.Kind.CHANGE && parts.reconfiguration.hasLeftBy(Change.decode(bytes))) {
      onReply.accept(Reconfiguration.DONE);
    } else if (parts.core.role() != Role.LEADER && mayForward) {
      parts.forwarding.forward(kind, bytes, onReply);
    } else if (parts.core.role() != Role.LEADER) {
      onReply.accept(Forwarding.NO_LEADER);
    } else if (kind == Request.Kind.MEMBERS) {
      onReply.accept(
          Reply.ok(
              Reply.NO_INDEX,
              MemberReport.encode(parts.description.members(parts.core.membership()))));
    } else {
      onReply.accept(parts.reconfiguration.handle(Change.decode(bytes)));
    }
  }

  /**
   * Runs an action in the state machine thread once the state is recent enough for a linearizable
   * read. If that fails, replies that no leader is reachable instead.
   */
  private void afterReadIndex(Runnable action, Consumer<Reply> onReply) {
    AtomicBoolean isDecided = new AtomicBoolean();
    Supplier<Boolean> query =
        () -> {
          if (!isDecided.getAndSet(true)) {
            action.run();
          }
          return true;
        };
    Object _ =
        parts
            .queries
            .addAttempt(query)
            .whenComplete((done, failure) -> {
              if (!isDecided.getAndSet(true)) {
                onReply.accept(Forwarding.NO_LEADER);
              }
            });
  }

  private void backup(SnapshotFetch fetch, Consumer<Reply> onReply) {
    if (fetch.id() != SnapshotFetch.NO_SNAPSHOT) {
      parts.snapshots.readForBackup(fetch, onReply);
    } else {
      afterReadIndex(
          () -> {
            replies.add(() -> parts.snapshots.beginBackup(parts.core.commitIndex(), onReply));
            wake.run();
          },
          onReply);
    }
  }

  /** Delivers the replies that have arrived. */
  void deliverReplies() {
    for (Runnable next = replies.poll(); next != null; next = replies.poll()) {
      next.run();
    }
  }
}
