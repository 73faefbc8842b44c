package io.ashlar.coordination.raft;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.engine.LockBackend;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.map.FencedLock;
import io.ashlar.raft.map.LeaseExpiredException;
import io.ashlar.raft.map.ReplicatedMap;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The locks of the map, which renews their lease itself. */
record MapLocks(Scope scope, ReplicatedMap map) implements LockBackend {
  @Override
  public @Nullable Grant acquire(String name, long waitNanos) {
    FencedLock lock = map.lock(scope.key("locks", name), scope.options().timeToLive());
    try {
      return lock.tryAcquire(Duration.ofNanos(waitNanos)).map(MapGrant::new).orElse(null);
    } catch (RaftException e) {
      if (e instanceof LeaseExpiredException) {
        return null;
      }
      throw new BackendUnavailableException(String.valueOf(e.getMessage()), e);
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
      Object unused = hold.onLost(listener);
    }

    @Override
    public void release() {
      hold.release();
    }
  }
}
