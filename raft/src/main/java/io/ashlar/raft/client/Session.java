package io.ashlar.raft.client;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.SessionExpiredException;
import io.ashlar.raft.client.ClientCall.Priority;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.SessionCommand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Sends commands in order, and retries each one until it is acknowledged (thesis, section 6.3).
 *
 * <p>Commands are numbered, and the group applies a number only after the one before it. After a
 * failed attempt, all unacknowledged commands are sent again in order (go-back-N). A command whose
 * caller has given up is replaced by a no-op, which only consumes its sequence number.
 *
 * <p>A session is opened when the first command needs it, and the client sends no keep-alives for
 * it. If the session has expired, the commands that certainly had no effect move to a new session,
 * and the other commands fail with an unknown outcome.
 *
 * <p>A backlog waits here, behind the {@link CongestionWindow}, and the oldest command is sent
 * first. Under a lasting overload, that is the one whose caller is about to give up, so the group
 * would work at its full rate and nearly every call would time out (congestion collapse). Once a
 * success has taken longer than the whole timeout of a waiting command, that command is therefore
 * shed, provided that it has certainly had no effect. Only successes count as evidence, because a
 * group that does not respond may be holding an election.
 *
 * <p>Confined to the event loop.
 */
final class Session {
  private final Route route;
  private final LongSupplier ticker;

  /** The maximum of {@link #openBytes} and {@link #bytesInFlight}, except for a single command. */
  private final long windowBytes;

  /** Makes the {@link Caller} wait for its retry delay before it calls {@link #pump} again. */
  private final Runnable pause;

  private final Deque<ClientCall> unsent = new ArrayDeque<>();

  /** The commands that were sent in this session, from the oldest unfinished one on. */
  private final Deque<ClientCall> open = new ArrayDeque<>();

  private long openBytes;

  private long id = SessionCommand.NO_SESSION;

  private boolean isOpening;
  private long lastSequence;
  private long lastSucceeded;

  /**
   * Counts how often a resend of the open commands was triggered. One lost command can fail all
   * commands after it, so only a failure from the current round triggers another resend.
   */
  private int resendRound;

  private boolean mustResend;

  /** The number of attempts whose replies are outstanding, even if their callers have given up. */
  private int attemptsInFlight;

  /**
   * The size of those attempts. Each one occupies the group's disks, so a command that has timed
   * out must not free its place before its reply arrives.
   */
  private long bytesInFlight;

  private final CongestionWindow window = new CongestionWindow();

  /** The time from the call to the latest success, or 0 if the backlog of that time is gone. */
  private long latestLatencyNanos;

  private long succeededAt;

  Session(Route route, LongSupplier ticker, long windowBytes, Runnable pause) {
    this.ticker = ticker;
    this.route = route;
    this.windowBytes = windowBytes;
    this.pause = pause;
  }

  void add(ClientCall call) {
    if (attemptsInFlight == 0 && unsent.isEmpty() && !mustResend) {
      latestLatencyNanos = 0;
      window.onIdle(ticker.getAsLong() - succeededAt);
    }
    if (call.priority == Priority.RENEWAL) {
      unsent.addFirst(call);
    } else {
      unsent.addLast(call);
    }
  }

  /**
   * Opens the session if necessary, resends the open commands after a failure, and sends new
   * commands as far as the window allows.
   */
  void pump() {
    while (!unsent.isEmpty() && unsent.element().isDone()) {
      unsent.remove();
    }
    removeFinished();
    if ((unsent.isEmpty() && !mustResend) || !route.tryPrepare(Request.Kind.SESSION)) {
      return;
    } else if (id == SessionCommand.NO_SESSION) {
      openSession();
      return;
    } else if (mustResend) {
      mustResend = false;
      open.forEach(this::shedIfTooLate);
      removeFinished();
      open.stream().filter(call -> !call.isConsumed).forEach(this::send);
    }
    for (ClientCall call = unsent.peek(); call != null; call = unsent.peek()) {
      shedIfTooLate(call);
      if (!call.isDone()) {
        if (!hasCapacity(call)) {
          return;
        }
        call.sequence = ++lastSequence;
        open.add(call);
        openBytes += call.size();
        send(call);
      }
      unsent.remove();
    }
  }

  private void shedIfTooLate(ClientCall call) {
    if (latestLatencyNanos > call.timeoutNanos()
        && call.priority == Priority.NORMAL
        && call.inDoubtAttempts == 0
        && !call.isDone()) {
      call.shed(latestLatencyNanos);
    }
  }

  private boolean hasCapacity(ClientCall call) {
    if (call.priority != Priority.RENEWAL && isCongested(call)) {
      return false;
    }
    return open.isEmpty()
        || (open.size() < SessionCommand.WINDOW && openBytes + call.size() <= windowBytes);
  }

  private boolean isCongested(ClientCall call) {
    return (attemptsInFlight > 0 && bytesInFlight + call.size() > windowBytes)
        || !window.admits(attemptsInFlight, attemptsInFlight + unsent.size());
  }

  private void removeFinished() {
    while (!open.isEmpty() && open.element().isDone()) {
      openBytes -= open.remove().size();
    }
  }

  private void openSession() {
    if (!isOpening) {
      isOpening = true;
      route.send(Request.Kind.SESSION, SessionCommand.OPEN.encode(), this::opened);
    }
  }

  private void opened(Reply reply) {
    isOpening = false;
    if (reply.status() == Reply.Status.OK) {
      id = reply.index();
      lastSequence = 0;
      lastSucceeded = 0;
    } else {
      unsent.stream().limit(1).forEach(call -> call.lastReason = reply.reason());
      pause.run();
    }
  }

  private void send(ClientCall call) {
    long sentInSession = id;
    int sentInRound = resendRound;
    SessionCommand command =
        new SessionCommand(
            id, call.sequence, open.element().sequence, /* isVoid= */ false, call.bytes);
    call.inDoubtAttempts++;
    int inFlight = ++attemptsInFlight;
    bytesInFlight += call.size();
    long sentAt = ticker.getAsLong();
    route.send(
        Request.Kind.SESSION,
        (call.isDone() ? command.voided("its caller has given up") : command).encode(),
        reply -> {
          attemptsInFlight--;
          bytesInFlight -= call.size();
          if (sentInSession == id) {
            // A former leader's late reply says nothing about the current backlog.
            if (reply.status() == Reply.Status.OK && call.sequence > lastSucceeded) {
              lastSucceeded = call.sequence;
              succeededAt = ticker.getAsLong();
              latestLatencyNanos = succeededAt - call.startNanos;
              window.onSuccess(succeededAt - sentAt, reply.queueingNanos(), inFlight);
            }
            received(call, sentInRound, reply);
          }
        });
  }

  private void received(ClientCall call, int sentInRound, Reply reply) {
    if (call.isConsumed || call.tryFinish(reply)) {
      call.isConsumed = true;
    } else if (reply.status() == Reply.Status.EXPIRED) {
      expire();
    } else if (sentInRound == resendRound) {
      resendRound++;
      mustResend = true;
      if (reply.status() != Reply.Status.BUSY) {
        latestLatencyNanos = 0; // The wait for another leader is not a sign of overload.
      }
      pause.run();
    }
  }

  /**
   * Ends the session, and fails the oldest commands as long as they may have been applied. The rest
   * are queued for a new session: commands are applied in order, so if one was certainly not
   * applied, neither was any later one.
   */
  private void expire() {
    while (!open.isEmpty() && (open.element().inDoubtAttempts > 0 || open.element().isConsumed)) {
      open.remove()
          .result
          .completeExceptionally(
              new SessionExpiredException(
                  "the session " + id + " has expired; the command may have been applied before"));
    }
    while (!open.isEmpty()) {
      ClientCall call = open.removeLast();
      call.inDoubtAttempts = 0;
      unsent.addFirst(call);
    }
    id = SessionCommand.NO_SESSION;
    openBytes = 0;
    mustResend = false;
  }

  /**
   * Ends the session after the group was replaced. It also fails the unsent commands, because they
   * may refer to the state of the former group.
   */
  void reset() {
    expire();
    List<ClientCall> stale = List.copyOf(unsent);
    unsent.clear();
    String reason =
        "the group was bootstrapped again without its state; the command was not sent to it";
    stale.forEach(call -> call.result.completeExceptionally(new NoLeaderException(reason)));
  }

  void abort(String reason) {
    List<ClientCall> all = Stream.concat(open.stream(), unsent.stream()).toList();
    open.clear();
    unsent.clear();
    all.forEach(call -> call.abort(reason));
  }
}
