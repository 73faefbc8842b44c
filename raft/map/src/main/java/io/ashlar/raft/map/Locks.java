package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.client.SelectivePoll;
import io.ashlar.raft.wire.Fields;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Locks with fencing tokens, granted in the order of the requests. The token is the index of the
 * entry that granted the lock, so it increases from one holder to the next.
 */
final class Locks {
  private static final int REQUEST_OVERHEAD_BYTES = 512;

  /**
   * A request for a lock, which ends with its lease. Clients choose its number, so they could cause
   * hash collisions. Implementing {@code Comparable} keeps hash tables fast in that case.
   */
  record Request(long lease, long number) implements Comparable<Request> {
    @Override
    public int compareTo(Request other) {
      return lease != other.lease
          ? Long.compare(lease, other.lease)
          : Long.compare(number, other.number);
    }
  }

  /** A request together with the name of its lock. */
  private record Claim(String name, Request request) implements Comparable<Claim> {
    @Override
    public int compareTo(Claim other) {
      int order = request.compareTo(other.request);
      return order != 0 ? order : name.compareTo(other.name);
    }
  }

  private static final class LockQueue {
    /** The requests in order of arrival. The first one holds the lock. */
    final Set<Request> requests = new LinkedHashSet<>();

    long token;

    Request holder() {
      return requests.iterator().next();
    }
  }

  /** The queue of each lock that is held. A free lock has no entry. */
  private final SortedMap<String, LockQueue> queues = new TreeMap<>();

  /** The requests of each lease, so that ending a lease does not have to scan all locks. */
  private final Map<Long, Set<Claim>> claimsByLease = new HashMap<>();

  /** The wake-up actions of the polls that wait for a request. */
  private final Subscribers<Claim, Runnable> polls = new Subscribers<>();

  private long bytes;

  /** Returns the approximate memory of one request, which is charged to the quota. */
  static long requestBytes(String name) {
    return REQUEST_OVERHEAD_BYTES + 3L * name.length();
  }

  long bytes() {
    return bytes;
  }

  void lock(String name, Request request, long index) {
    LockQueue queue = queues.computeIfAbsent(name, key -> new LockQueue());
    if (queue.requests.isEmpty()) {
      queue.token = index;
    }
    if (queue.requests.add(request)) {
      bytes += requestBytes(name);
      claimsByLease
          .computeIfAbsent(request.lease, lease -> new LinkedHashSet<>())
          .add(new Claim(name, request));
    }
  }

  boolean isHeld(String name) {
    return queues.containsKey(name);
  }

  /** Returns the token of the holder, 0 if the lock is free. */
  long token(String name) {
    LockQueue queue = queues.get(name);
    return queue == null ? 0 : queue.token;
  }

  /**
   * Returns the token of a request, {@link MapFormat#NOT_GRANTED} while it waits, or {@link
   * MapFormat#NO_REQUEST}.
   */
  long token(String name, Request request) {
    LockQueue queue = queues.get(name);
    if (queue == null || !queue.requests.contains(request)) {
      return MapFormat.NO_REQUEST;
    }
    return queue.holder().equals(request) ? queue.token : MapFormat.NOT_GRANTED;
  }

  /** Returns a long poll that ends when a request is granted or removed. */
  SelectivePoll poll(String name, Request request) {
    Claim claim = new Claim(name, request);
    return new SelectivePoll() {
      private Runnable wake = () -> {};

      @Override
      public byte @Nullable [] get() {
        long token = token(name, request);
        return token == MapFormat.NOT_GRANTED ? null : MapFormat.encode(token);
      }

      @Override
      public void subscribe(Runnable onChange) {
        wake = onChange;
        polls.add(claim, wake);
      }

      @Override
      public void unsubscribe() {
        polls.remove(claim, wake);
      }
    };
  }

  void unlock(String name, Request request, long index) {
    LockQueue queue = queues.get(name);
    if (queue == null || !queue.requests.contains(request)) {
      return;
    }
    boolean wasHolder = queue.holder().equals(request);
    queue.requests.remove(request);
    polls.forEach(new Claim(name, request), Runnable::run);
    if (queue.requests.isEmpty()) {
      queues.remove(name);
    } else if (wasHolder) {
      queue.token = index;
      polls.forEach(new Claim(name, queue.holder()), Runnable::run);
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
        queues.entrySet(),
        queue -> {
          out.writeText(queue.getKey());
          out.writeVarint(queue.getValue().token);
          Fields.writeAll(
              out,
              queue.getValue().requests,
              request -> {
                out.writeVarint(request.lease);
                out.writeVarint(request.number);
              });
        });
  }

  void restore(ByteInput in) {
    polls.forEach(Runnable::run);
    queues.clear();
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
