package io.ashlar.raft.map;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of clients, which make a command take effect at most once (thesis, section 6.3).
 *
 * <p>A client that gets no response sends its command again. The first attempt may have been
 * executed all the same. So each session keeps the results of the commands that its client still
 * waits for, and a second attempt gets the result of the first.
 *
 * <p>All members must agree on when a session expires, so no clock of a member decides. Leaders
 * measure how much time passes and replicate it. While there is no leader, no time passes, and no
 * session expires because its client could not renew it.
 */
final class Sessions {
  private final NavigableMap<Long, Session> sessions = new TreeMap<>();
  private long nowMillis;

  private static final class Session {
    long renewedMillis;
    long firstOpen;
    final NavigableMap<Long, Result> results = new TreeMap<>();
  }

  void open(long id) {
    Session session = new Session();
    session.renewedMillis = nowMillis;
    sessions.put(id, session);
  }

  void close(long id) {
    sessions.remove(id);
  }

  /** Adds to the time, and removes and returns the sessions that expire by that. */
  List<Long> tick(long millis, long leaseMillis) {
    nowMillis += Math.max(0, millis);
    List<Long> expired = new ArrayList<>();
    sessions.forEach((id, session) -> {
      if (nowMillis - session.renewedMillis > leaseMillis) {
        expired.add(id);
      }
    });
    expired.forEach(sessions::remove);
    return expired;
  }

  /**
   * Renews the session of a command.
   *
   * @return the result if the command must not be executed: because it was, or because its session
   *     is not known. Null if it must be executed
   */
  @Nullable Result begin(Command command) {
    Session session = sessions.get(command.session());
    if (session == null) {
      return Result.EXPIRED;
    }
    session.renewedMillis = nowMillis;
    session.firstOpen = Math.max(session.firstOpen, command.firstOpen());
    session.results.headMap(session.firstOpen, false).clear();
    return command.sequence() < session.firstOpen
        ? Result.FORGOTTEN
        : session.results.get(command.sequence());
  }

  /** Keeps the result of a command that was executed. */
  void end(Command command, Result result) {
    Session session = sessions.get(command.session());
    if (session != null) {
      session.results.put(command.sequence(), result);
    }
  }

  int count() {
    return sessions.size();
  }

  void save(StateWriter out) {
    out.number(nowMillis);
    out.number(sessions.size());
    sessions.forEach((id, session) -> {
      out.number(id);
      out.number(session.renewedMillis);
      out.number(session.firstOpen);
      out.number(session.results.size());
      session.results.forEach((sequence, result) -> {
        out.number(sequence);
        out.bytes(result.encode());
      });
    });
  }

  void restore(ByteBuffer in) {
    sessions.clear();
    nowMillis = in.getLong();
    for (long count = in.getLong(); count > 0; count--) {
      Session session = new Session();
      sessions.put(in.getLong(), session);
      session.renewedMillis = in.getLong();
      session.firstOpen = in.getLong();
      for (long results = in.getLong(); results > 0; results--) {
        long sequence = in.getLong();
        session.results.put(sequence, Result.decode(Command.required(in)));
      }
    }
  }
}
