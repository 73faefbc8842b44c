package io.ashlar.raft.map;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The leases of a client's locks, one for each time to live. A few of them are kept while no lock
 * needs them, which saves a round trip for the next request. Confined to the event loop.
 */
final class LockLeases {
  static final int MAX_IDLE = 4;

  private final Function<Duration, CompletableFuture<Lease>> grants;

  /** Concurrent, because {@link #onRevoked} reads it. */
  private final Map<Duration, LockLease> leases = new ConcurrentHashMap<>();

  /** The number of requests and holds for each time to live that has any. */
  private final Map<Duration, Integer> users = new HashMap<>();

  /** The other times to live, with the one that has been unused for longest first. */
  private final Set<Duration> idle = new LinkedHashSet<>();

  LockLeases(Function<Duration, CompletableFuture<Lease>> grants) {
    this.grants = grants;
  }

  /** Returns the lease for a time to live, which is kept until a matching {@link #leave}. */
  LockLease join(Duration timeToLive) {
    idle.remove(timeToLive);
    users.merge(timeToLive, 1, Integer::sum);
    return leases.computeIfAbsent(timeToLive, time -> new LockLease(() -> grants.apply(time)));
  }

  void leave(Duration timeToLive) {
    if (users.computeIfPresent(timeToLive, (time, count) -> count == 1 ? null : count - 1)
        == null) {
      idle.add(timeToLive);
    }
    if (idle.size() > MAX_IDLE) {
      Duration oldest = idle.iterator().next();
      idle.remove(oldest);
      Objects.requireNonNull(leases.remove(oldest)).close();
    }
  }

  /** Ends the lease with this id. Any thread may call this. */
  void onRevoked(long id) {
    leases.values().forEach(lease -> lease.onRevoked(id));
  }
}
