package io.ashlar.coordination.zookeeper;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.engine.LockBackend;
import io.ashlar.coordination.engine.Names;
import io.ashlar.coordination.engine.RenewedGrant;
import io.ashlar.coordination.engine.Scope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Curator's queue of ephemeral nodes. The token is the transaction id that created the holder's
 * node. Unlike the node's sequence number, it still increases after the empty parent was deleted.
 */
record Mutexes(Scope scope, CuratorFramework curator, ConnectionWatchdog watchdog)
    implements LockBackend.Monitored {
  /** Curator adds the wait to the present time. */
  private static final long MAX_WAIT_NANOS = TimeUnit.DAYS.toNanos(365);

  @Override
  public @Nullable Grant acquire(String name, long waitNanos) {
    Mutex mutex = new Mutex(curator, "/" + scope.key("locks", Names.escape(name)));
    if (!Znodes.call(
        () -> mutex.acquire(Math.min(waitNanos, MAX_WAIT_NANOS), TimeUnit.NANOSECONDS))) {
      return null;
    }
    Node node = new Node(mutex.path());
    Grant grant = null;
    try {
      long sentAt = scope.nanoTime();
      long token = node.touch();
      if (token == 0) {
        throw new BackendUnavailableException(
            node.path + " was deleted, or its session has expired", null);
      }
      grant = RenewedGrant.start(scope, name, token, sentAt, lease(), node);
      return grant;
    } finally {
      if (grant == null) {
        Object unused = node.delete();
      }
    }
  }

  @Override
  public void ping() {
    boolean unused =
        Znodes.call(() -> curator.checkExists().forPath("/" + scope.key("locks")) != null);
  }

  /** The leader may have heard of the session a third of its timeout before a request. */
  private Duration lease() {
    int sessionMillis =
        Znodes.call(() -> curator.getZookeeperClient().getZooKeeper().getSessionTimeout());
    return Duration.ofMillis(
        Math.max(1, Math.min(scope.options().timeToLive().toMillis(), sessionMillis * 2L / 3)));
  }

  /** Used for one attempt, because Curator's own release is bound to the acquiring thread. */
  private static final class Mutex extends InterProcessMutex {
    Mutex(CuratorFramework curator, String path) {
      super(curator, path);
    }

    String path() {
      return getLockPath();
    }
  }

  private final class Node implements RenewedGrant.Requests {
    private final String path;

    Node(String path) {
      this.path = path;
    }

    /**
     * Returns the token, or 0 if the node is gone or belongs to an expired session. It writes,
     * because a server that is cut off from its leader still answers reads.
     */
    long touch() {
      return Znodes.call(() -> {
        try {
          Stat stat = curator.setData().forPath(path);
          long session = curator.getZookeeperClient().getZooKeeper().getSessionId();
          return stat.getEphemeralOwner() == session ? stat.getCzxid() : 0L;
        } catch (KeeperException.NoNodeException e) {
          return 0L;
        }
      });
    }

    @Override
    public boolean renew() {
      return Znodes.call(() -> watchdog.watch(this::touch, lease().dividedBy(5))) != 0;
    }

    @Override
    public void release() {
      Object unused =
          Znodes.call(
              () -> delete().get(scope.options().timeout().toNanos(), TimeUnit.NANOSECONDS));
    }

    /** The session may survive an outage, so Curator must retry the deletion until it succeeds. */
    CompletableFuture<Boolean> delete() {
      CompletableFuture<Boolean> isDone = new CompletableFuture<>();
      Object unused =
          Znodes.call(() ->
              curator
                  .delete()
                  .quietly()
                  .guaranteed()
                  .inBackground((client, event) -> {
                    KeeperException.Code code = KeeperException.Code.get(event.getResultCode());
                    if (code == KeeperException.Code.OK) {
                      isDone.complete(true);
                    } else {
                      isDone.completeExceptionally(KeeperException.create(code, path));
                    }
                  })
                  .forPath(path));
      return isDone;
    }
  }
}
