package io.ashlar.benchmarks.suites.coordination;

import io.ashlar.coordination.LockProvider;
import io.ashlar.coordination.zookeeper.ZooKeeperLocks;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Curator's {@code InterProcessMutex} as its guide sets it up, without any code of Ashlar. */
public final class CuratorMutex implements Backend {
  private static CuratorFramework start() {
    CuratorFramework curator =
        CuratorFrameworkFactory.newClient(
            Servers.zooKeeper(), new ExponentialBackoffRetry(1000, 3));
    curator.start();
    return curator;
  }

  @Override
  public LockProvider connect(int client) {
    throw new UnsupportedOperationException("only a mutex");
  }

  @Override
  public Mutex mutex(int client, String name) {
    CuratorFramework curator = start();
    InterProcessMutex mutex = new InterProcessMutex(curator, "/" + name);
    return new Mutex(
        () -> {
          mutex.acquire();
          return mutex::release;
        },
        curator::close);
  }

  /** The same mutex behind Ashlar's interface, which adds the token and the notice of loss. */
  public static final class WithToken implements Backend {
    @Override
    public LockProvider connect(int client) {
      CuratorFramework curator = start();
      LockProvider locks = ZooKeeperLocks.of(curator);
      locks.onClose(curator::close);
      return locks;
    }
  }
}
