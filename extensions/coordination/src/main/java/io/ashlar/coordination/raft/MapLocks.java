package io.ashlar.coordination.raft;

import io.ashlar.coordination.engine.LockBackend;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.raft.map.FencedLock;
import io.ashlar.raft.map.LeaseExpiredException;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Implements locks with the replicated map's own locks, whose leases the map renews. */
record MapLocks(Scope scope, ReplicatedMap map) implements LockBackend {
  @Override
  public @Nullable Grant acquire(String name, long waitNanos) {
    FencedLock lock = map.lock(scope.key("locks", name), scope.options().timeToLive());
    return MapStore.call(() -> awaitInTime(lock, waitNanos)).map(MapGrant::new).orElse(null);
  }

  /**
   * Tells the Raft client when the caller will give up. With its own, longer timeout, it would keep
   * an overloaded group busy with requests whose callers have left.
   */
  private Optional<FencedLock.Hold> awaitInTime(FencedLock lock, long waitNanos) {
    return waitNanos >= Waits.UNLIMITED
        ? await(lock, waitNanos)
        : Deadline.after(Duration.ofNanos(waitNanos).plusNanos(scope.lockGraceNanos()))
            .call(() -> await(lock, waitNanos));
  }

  private static Optional<FencedLock.Hold> await(FencedLock lock, long waitNanos) {
    try {
      return lock.tryAcquire(Duration.ofNanos(waitNanos));
    } catch (LeaseExpiredException e) {
      // The expiry says nothing about the holder, so ask again with a new lease.
      return lock.tryAcquire();
    }
  }

  private record MapGrant(FencedLock.Hold hold) implements Grant {
    @Override
    public long token() {
      return hold.token();
    }

    @Override
    public boolean isValid() {
      return hold.isHeld();
    }

    @Override
    public void onLost(Runnable listener) {
      hold.onLost(listener);
    }

    @Override
    public void release() {
      hold.release();
    }
  }
}
