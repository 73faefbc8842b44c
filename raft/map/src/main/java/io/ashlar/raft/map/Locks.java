package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Locks with fencing tokens, granted in the order of the requests. The token is the index of the
 * entry that granted the lock, so it increases from one holder to the next.
 */
final class Locks {
  private static final int REQUEST_OVERHEAD_BYTES = 512;

  /**
   * A request for a lock, which ends with its lease. Clients choose its number and therefore its
   * hash code, so it is comparable: hash tables then stay fast despite collisions.
   */
  record Request(long lease, long number) implements Comparable<Request> {
    @Override
    public int compareTo(Request other) {
      return lease != other.lease
          ? Long.compare(lease, other.lease)
          : Long.compare(number, other.number);
    }
  }

  private record Claim(String name, Request request) implements Comparable<Claim> {
    @Override
    public int compareTo(Claim other) {
      int order = request.compareTo(other.request);
      return order != 0 ? order : name.compareTo(other.name);
    }
  }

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

  /** The requests of each lease, so that ending a lease costs only as much as it holds. */
  private final Map<Long, Set<Claim>> claimsByLease = new HashMap<>();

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
      claimsByLease
          .computeIfAbsent(request.lease, lease -> new LinkedHashSet<>())
          .add(new Claim(name, request));
    }
  }

  boolean isHeld(String name) {
    return lines.containsKey(name);
  }

  /** Returns the token of the holder, 0 if the lock is free. */
  long token(String name) {
    Line line = lines.get(name);
    return line == null ? 0 : line.token;
  }

  /**
   * Returns the token of a request, {@link MapFormat#NOT_GRANTED} while it waits, or {@link
   * MapFormat#NO_REQUEST}.
   */
  long token(String name, Request request) {
    Line line = lines.get(name);
    if (line == null || !line.requests.contains(request)) {
      return MapFormat.NO_REQUEST;
    }
    return line.holder().equals(request) ? line.token : MapFormat.NOT_GRANTED;
  }

  void unlock(String name, Request request, long index) {
    Line line = lines.get(name);
    if (line == null || !line.requests.contains(request)) {
      return;
    }
    if (line.holder().equals(request)) {
      line.token = index;
    }
    line.requests.remove(request);
    if (line.requests.isEmpty()) {
      lines.remove(name);
    }
    bytes -= requestBytes(name);
    Set<Claim> claims = Objects.requireNonNull(claimsByLease.get(request.lease));
    claims.remove(new Claim(name, request));
    if (claims.isEmpty()) {
      claimsByLease.remove(request.lease);
    }
  }

  /** Removes all requests of a lease. */
  void revoke(long lease, long index) {
    List.copyOf(claimsByLease.getOrDefault(lease, Set.of()))
        .forEach(claim -> unlock(claim.name, claim.request, index));
  }

  int countRequests(long lease) {
    return claimsByLease.getOrDefault(lease, Set.of()).size();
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
    claimsByLease.clear();
    bytes = 0;
    for (long left = in.readVarint(); left > 0; left--) {
      String name = Fields.text(in);
      long token = in.readVarint();
      Fields.readAll(in, () -> new Request(in.readVarint(), in.readVarint()))
          .forEach(request -> lock(name, request, token));
    }
  }
}
