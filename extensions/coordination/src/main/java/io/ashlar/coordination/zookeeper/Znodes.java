package io.ashlar.coordination.zookeeper;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.engine.Registers;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.coordination.engine.Versioned;
import io.ashlar.resilience.concurrent.Waits;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Persistent nodes as registers. A read may be stale, but then its compare-and-set fails, and the
 * caller relies only on those that succeed.
 */
record Znodes(Scope scope, CuratorFramework curator) implements Registers {
  /** Makes a request, and translates its exceptions. */
  static <T extends @Nullable Object> T call(Callable<T> request) {
    try {
      return request.call();
    } catch (InterruptedException e) {
      throw Waits.interrupted("call ZooKeeper", e);
    } catch (KeeperException.NoAuthException e) {
      throw new IllegalStateException(
          "ZooKeeper denies access; check the ACL: " + e.getMessage(), e);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new BackendUnavailableException("ZooKeeper has failed: " + e, e);
    }
  }

  @Override
  public @Nullable Versioned get(String key) {
    return callWithTimeout(
            () -> {
              try {
                Stat stat = new Stat();
                byte[] value = curator.getData().storingStatIn(stat).forPath("/" + key);
                return Optional.of(new Versioned(key, value, stat.getVersion() + 1L));
              } catch (KeeperException.NoNodeException e) {
                return Optional.<Versioned>empty();
              }
            })
        .orElse(null);
  }

  @Override
  public boolean compareAndSet(String key, long revision, byte[] value) {
    return callWithTimeout(() -> {
      try {
        Object unused =
            revision == 0
                ? curator.create().creatingParentsIfNeeded().forPath("/" + key, value)
                : curator.setData().withVersion((int) (revision - 1)).forPath("/" + key, value);
        return true;
      } catch (KeeperException.NodeExistsException | KeeperException.BadVersionException e) {
        return false;
      }
    });
  }

  private <T> T callWithTimeout(Callable<T> request) {
    return scope.callWithTimeout(() -> call(request));
  }
}
