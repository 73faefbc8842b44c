package io.ashlar.raft.engine;

import io.ashlar.raft.wire.Fields;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SessionCommand;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The replicated sessions, which apply a retried command at most once (thesis, section 6.3).
 *
 * <p>A session applies its commands in the order of their sequence numbers, and stores the results
 * that its client still needs. All members must agree on which sessions exist. A session is
 * therefore removed only when it has been idle for too long in replicated time, or when there are
 * too many sessions and it is the least recently used. Members need not agree on the stored
 * results, so each member drops results that exceed its own memory limit.
 *
 * <p>Confined to the state machine thread.
 */
final class Sessions {
  /** A session expires after it has been unused for this much replicated time. */
  static final long IDLE_MILLIS = 60_000;

  static final int MAX_SESSIONS = 10_000;
  private static final long MAX_RESULT_BYTES = RaftSettings.bufferBytes();

  /** The estimated heap size of a stored result, excluding its bytes. */
  private static final int RESULT_OVERHEAD = 64;

  static final Reply LOST = Reply.of(Reply.Status.LOST, "its result is no longer stored");

  /** The sessions by id, in LRU order. */
  private final Map<Long, Session> sessions =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

  /** The replicated time since this object was created or restored. */
  private long nowMillis;

  private long resultBytes;

  private static final class Session {
    long usedMillis;
    long lastSequence;

    /** The results of the commands up to {@link #lastSequence}. */
    final Deque<Reply> results = new ArrayDeque<>();
  }

  boolean isEmpty() {
    return sessions.isEmpty();
  }

  /** Applies a session entry, and returns the reply to this attempt. */
  Reply apply(long index, SessionCommand command, Function<byte[], Reply> execute) {
    if (command.session() == SessionCommand.NO_SESSION) {
      Session opened = new Session();
      opened.usedMillis = nowMillis;
      sessions.put(index, opened);
      evict();
      return Reply.ok(index, new byte[0]);
    }
    Session session = sessions.get(command.session());
    if (session == null) {
      return Reply.of(Reply.Status.EXPIRED, "the session has expired");
    }
    session.usedMillis = nowMillis;
    // Drops the results that the client no longer needs. They are numbered up to lastSequence.
    while (!session.results.isEmpty()
        && session.lastSequence - session.results.size() + 1 < command.firstOpen()) {
      resultBytes -= size(session.results.remove());
    }
    if (command.sequence() <= session.lastSequence) {
      return resultOf(session, command.sequence());
    } else if (command.sequence() != Math.max(session.lastSequence + 1, command.firstOpen())) {
      return Reply.of(Reply.Status.RETRY, "an earlier command of the session is missing");
    }
    Reply reply =
        command.isVoid()
            ? new Reply(Reply.Status.REJECTED, Reply.NO_INDEX, command.bytes())
            : execute.apply(command.bytes());
    session.lastSequence = command.sequence();
    keep(session, reply);
    return reply;
  }

  private static Reply resultOf(Session session, long sequence) {
    long position = session.results.size() - 1 - (session.lastSequence - sequence);
    return position < 0 ? LOST : session.results.stream().skip(position).findFirst().orElse(LOST);
  }

  private void keep(Session session, Reply reply) {
    Reply kept = resultBytes + size(reply) > MAX_RESULT_BYTES ? LOST : reply;
    session.results.add(kept);
    resultBytes += size(kept);
    if (session.results.size() > SessionCommand.WINDOW) {
      resultBytes -= size(session.results.remove());
    }
  }

  private static long size(Reply reply) {
    return (long) reply.bytes().length + RESULT_OVERHEAD;
  }

  void elapse(long millis) {
    nowMillis += millis;
    evict();
  }

  private void evict() {
    for (Iterator<Session> all = sessions.values().iterator(); all.hasNext(); ) {
      Session oldest = all.next();
      if (sessions.size() <= MAX_SESSIONS && nowMillis - oldest.usedMillis <= IDLE_MILLIS) {
        return;
      }
      oldest.results.forEach(reply -> resultBytes -= size(reply));
      all.remove();
    }
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(sessions.size());
    for (Map.Entry<Long, Session> entry : sessions.entrySet()) {
      Session session = entry.getValue();
      out.writeLong(entry.getKey());
      out.writeLong(nowMillis - session.usedMillis);
      out.writeLong(session.lastSequence);
      out.writeInt(session.results.size());
      for (Reply reply : session.results) {
        out.writeByte(Fields.number(reply.status()));
        out.writeLong(reply.index());
        out.writeInt(reply.bytes().length);
        out.write(reply.bytes());
      }
    }
  }

  static Sessions read(DataInputStream in) throws IOException {
    Sessions restored = new Sessions();
    for (int left = in.readInt(); left > 0; left--) {
      Session session = new Session();
      restored.sessions.put(in.readLong(), session);
      // The snapshot stores the idle time, and the restored clock starts at 0.
      session.usedMillis = -in.readLong();
      session.lastSequence = in.readLong();
      for (int results = in.readInt(); results > 0; results--) {
        Reply.Status status = Fields.constant(Reply.Status.values(), in.readByte());
        restored.keep(session, new Reply(status, in.readLong(), in.readNBytes(in.readInt())));
      }
    }
    return restored;
  }
}
