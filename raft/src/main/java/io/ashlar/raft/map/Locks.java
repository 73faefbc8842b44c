package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Locks with fencing tokens, granted in the order of the requests. The token is the index of the
 * entry that granted the lock, so it increases from one holder to the next.
 */
final class Locks {
  private static final int REQUEST_OVERHEAD_BYTES = 384;

  /** A request for a lock, which ends with its lease. */
  record Request(long lease, long number) {}

  private static final class Line {
    /** The holder first. */
    final Set<Request> requests = new LinkedHashSet<>();

    long token;

    Request holder() {
      return requests.iterator().next();
    }
  }

  /** Only locks that are held. */
  private final SortedMap<String, Line> lines = new TreeMap<>();

  private long bytes;

  /** Returns about the memory of one request, as the quota counts it. */
  static long requestBytes(String name) {
    return REQUEST_OVERHEAD_BYTES + 3L * name.length();
  }

  long bytes() {
    return bytes;
  }

  void lock(String name, Request request, long index) {
    Line line = lines.computeIfAbsent(name, key -> new Line());
    if (line.requests.isEmpty()) {
      line.token = index;
    }
    if (line.requests.add(request)) {
      bytes += requestBytes(name);
    }
  }

  /** Returns the token of the holder, 0 if the lock is free. */
  long token(String name) {
    Line line = lines.get(name);
    return line == null ? 0 : line.token;
  }

  /** Returns the token of a request, 0 while it waits, or {@link MapFormat#NO_REQUEST}. */
  long token(String name, Request request) {
    Line line = lines.get(name);
    if (line == null || !line.requests.contains(request)) {
      return MapFormat.NO_REQUEST;
    }
    return line.holder().equals(request) ? line.token : 0;
  }

  void unlock(String name, Request request, long index) {
    change(name, requests -> requests.remove(request), index);
  }

  /** Removes all requests of some leases. */
  void revoke(LongPredicate leases, long index) {
    for (String name : List.copyOf(lines.keySet())) {
      change(name, requests -> requests.removeIf(request -> leases.test(request.lease)), index);
    }
  }

  private void change(String name, Consumer<Set<Request>> removal, long index) {
    Line line = lines.get(name);
    if (line != null) {
      Request holder = line.holder();
      int before = line.requests.size();
      removal.accept(line.requests);
      bytes -= (before - line.requests.size()) * requestBytes(name);
      if (line.requests.isEmpty()) {
        lines.remove(name);
      } else if (!line.holder().equals(holder)) {
        line.token = index;
      }
    }
  }

  void write(ByteOutput out) {
    Fields.writeAll(
        out,
        lines.entrySet(),
        line -> {
          out.writeText(line.getKey());
          out.writeVarint(line.getValue().token);
          Fields.writeAll(
              out,
              line.getValue().requests,
              request -> {
                out.writeVarint(request.lease);
                out.writeVarint(request.number);
              });
        });
  }

  void restore(ByteInput in) {
    lines.clear();
    for (long left = in.readVarint(); left > 0; left--) {
      Line line = new Line();
      lines.put(Fields.text(in), line);
      line.token = in.readVarint();
      line.requests.addAll(Fields.readAll(in, () -> new Request(in.readVarint(), in.readVarint())));
    }
    bytes = 0;
    lines.forEach((name, line) -> bytes += line.requests.size() * requestBytes(name));
  }
}
