package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Locks with fencing tokens. The requests that wait for one get it in their order.
 *
 * <p>The token is the index of the command that has granted the lock, so it increases from one
 * holder to the next, over all locks.
 */
final class Locks {
  /** The holder first, then those that wait. No lock without a holder is kept. */
  private final SortedMap<String, List<Request>> lines = new TreeMap<>();

  private final SortedMap<String, Long> tokens = new TreeMap<>();

  /**
   * A request for a lock. One session can make several, also for the same lock.
   *
   * @param session the session of the client
   * @param sequence the number of the request in its session
   */
  record Request(long session, long sequence) {}

  /** Adds a request to those that wait, and returns the token if it gets the lock immediately. */
  long lock(String name, Request request, long index) {
    List<Request> line = lines.computeIfAbsent(name, key -> new ArrayList<>());
    if (line.isEmpty()) {
      tokens.put(name, index);
    }
    line.add(request);
    return token(name, request);
  }

  /** Returns the token of a holder, 0 if the request does not hold the lock. */
  long token(String name, Request request) {
    List<Request> line = lines.get(name);
    Long token = tokens.get(name);
    return line != null && token != null && line.get(0).equals(request) ? token : 0;
  }

  /** Removes a request. If it held the lock, the next one in line gets it. */
  void unlock(String name, Request request, long index) {
    removeIf(request::equals, name, index);
  }

  /** Removes all requests of a session. */
  void remove(long session, long index) {
    for (String name : List.copyOf(lines.keySet())) {
      removeIf(request -> request.session == session, name, index);
    }
  }

  private void removeIf(Predicate<Request> condition, String name, long index) {
    List<Request> line = lines.get(name);
    if (line == null) {
      return;
    }
    Request holder = line.get(0);
    line.removeIf(condition);
    if (line.isEmpty()) {
      lines.remove(name);
      tokens.remove(name);
    } else if (!line.get(0).equals(holder)) {
      tokens.put(name, index);
    }
  }

  void save(StateWriter out) {
    out.number(lines.size());
    lines.forEach((name, line) -> {
      out.bytes(name.getBytes(UTF_8));
      out.number(tokens.getOrDefault(name, 0L));
      out.number(line.size());
      for (Request request : line) {
        out.number(request.session);
        out.number(request.sequence);
      }
    });
  }

  void restore(ByteBuffer in) {
    lines.clear();
    tokens.clear();
    for (long count = in.getLong(); count > 0; count--) {
      String name = new String(Command.required(in), UTF_8);
      tokens.put(name, in.getLong());
      List<Request> line = new ArrayList<>();
      for (long waiting = in.getLong(); waiting > 0; waiting--) {
        line.add(new Request(in.getLong(), in.getLong()));
      }
      lines.put(name, line);
    }
  }
}
