package io.ashlar.raft.engine;

import io.ashlar.raft.StateMachine;
import io.ashlar.raft.client.SelectivePoll;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Long polls that wait for a change of the state. Confined to the state machine thread. */
final class Polls {
  private static final int MAX_POLLS = 100_000;

  /**
   * A poll ends without a result after this many checks, which take up to two seconds, so that its
   * client notices a lost leader.
   */
  private static final int MAX_CHECKS = 4;

  /**
   * Limits the results that one task of the state machine thread produces. One change can complete
   * thousands of polls, and encoding all their results would stall the commands.
   */
  private static final long MAX_RESULT_BYTES_PER_TASK = 4 << 20;

  private static final Reply BUSY =
      Reply.of(Reply.Status.BUSY, "too many large results are due at the same time");

  /** A query. It is compared by identity, because two clients may send the same one. */
  private static final class Poll {
    final Supplier<byte @Nullable []> result;
    final Consumer<Reply> onReply;
    final long lastCheck;

    Poll(Supplier<byte @Nullable []> result, Consumer<Reply> onReply, long lastCheck) {
      this.result = result;
      this.onReply = onReply;
      this.lastCheck = lastCheck;
    }
  }

  private final Set<Poll> waiting = new LinkedHashSet<>();

  /** The waiting polls that the next change evaluates: all but the idle {@link SelectivePoll}s. */
  private final Set<Poll> awake = new LinkedHashSet<>();

  private long checks;
  private long resultBytes;

  /** Read by any thread. */
  private volatile boolean isEmpty = true;

  /** Resets the count of result bytes, which is limited for each task of the {@link Applier}. */
  void beginTask() {
    resultBytes = 0;
  }

  void start(StateMachine machine, Request.Kind kind, byte[] query, Consumer<Reply> onReply) {
    long lastCheck = kind == Request.Kind.IMMEDIATE_QUERY ? checks : checks + MAX_CHECKS;
    Poll poll;
    try {
      poll = new Poll(machine.poll(query), onReply, lastCheck);
    } catch (Throwable e) {
      onReply.accept(failure(e));
      return;
    }
    if (tryComplete(poll)) {
      return;
    } else if (waiting.size() < MAX_POLLS) {
      waiting.add(poll);
      if (poll.result instanceof SelectivePoll selective) {
        selective.subscribe(() -> awake.add(poll));
      } else {
        awake.add(poll);
      }
      isEmpty = false;
    } else {
      onReply.accept(Reply.of(Reply.Status.BUSY, MAX_POLLS + " queries are waiting already"));
    }
  }

  private static Reply failure(Throwable cause) {
    return Reply.of(Reply.Status.REJECTED, "the query has failed: " + cause);
  }

  private boolean tryComplete(Poll poll) {
    if (resultBytes > MAX_RESULT_BYTES_PER_TASK) {
      poll.onReply.accept(BUSY);
      return true;
    }
    Reply reply;
    try {
      byte[] result = poll.result.get();
      if (result == null && checks < poll.lastCheck) {
        return false;
      } else if (result == null && poll.result instanceof SelectivePoll selective) {
        result = selective.progress();
      }
      reply =
          result == null
              ? Reply.of(Reply.Status.PENDING, "")
              : Reply.ok(Reply.NO_INDEX, result.clone());
    } catch (Throwable e) {
      reply = failure(e);
    }
    resultBytes += reply.bytes().length;
    poll.onReply.accept(reply);
    return true;
  }

  /** Completes the polls that now have a result. */
  void evaluate() {
    if (!awake.isEmpty()) {
      evaluate(awake);
    }
  }

  private void evaluate(Set<Poll> polls) {
    for (Poll poll : new ArrayList<>(polls)) {
      if (tryComplete(poll)) {
        waiting.remove(poll);
        awake.remove(poll);
        if (poll.result instanceof SelectivePoll selective) {
          selective.unsubscribe();
        }
      } else if (poll.result instanceof SelectivePoll) {
        awake.remove(poll);
      }
    }
    isEmpty = waiting.isEmpty();
  }

  /** Counts a check, and completes the polls that have a result or have waited long enough. */
  void check() {
    checks++;
    evaluate(waiting);
  }

  /** Called by any thread. */
  boolean isEmpty() {
    return isEmpty;
  }
}
