package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.coordination.zookeeper.ZooKeeperLocks;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ZooKeeperBackendTest {
  @Nested
  class LockTest extends DistributedLockContract {
    LockTest() {
      super(Backend.ZOOKEEPER);
    }

    private CuratorFramework curator() {
      return clients.closing(
          CuratorFrameworkFactory.newClient(
              "127.0.0.1:" + Backend.ZOOKEEPER.port(), new RetryOneTime(1)));
    }

    @Test
    void excludesCuratorsOwnMutexAndTokensSurviveTheDeletionOfTheParent() throws Exception {
      CuratorFramework curator = curator();
      assertThatThrownBy(() -> ZooKeeperLocks.of(curator)).hasMessageContaining("must be started");
      curator.start();
      ZooKeeperLocks locks = clients.closing(ZooKeeperLocks.of(curator));
      String path = "/ashlar/locks/" + clients.name;
      long token;
      try (DistributedLock.Hold hold = locks.lock(clients.name).acquire()) {
        token = hold.token();
        assertThat(new InterProcessMutex(curator, path).acquire(0, TimeUnit.SECONDS)).isFalse();
      }

      curator.delete().quietly().forPath(path);

      assertThat(locks.lock(clients.name).acquire().token()).isGreaterThan(token);
      assertThat(locks.stats().locksAcquired()).isEqualTo(2);
      assertThat(locks.toString()).contains(locks.name(), "ZooKeeper at 127.0.0.1");
    }

    @Test
    void holderNoticesThatAnOperatorHasDeletedItsNode() throws Exception {
      CuratorFramework curator = curator();
      curator.start();
      CompletableFuture<Boolean> lost = new CompletableFuture<>();
      LockProvider locks =
          clients.closing(
              ZooKeeperLocks.of(curator, clients.options.withTimeToLive(Clients.SHORT)));
      locks.lock("report").acquire().onLost(() -> lost.complete(true));

      curator.delete().quietly().deletingChildrenIfNeeded().forPath("/" + clients.name);

      assertThat(lost.join()).isTrue();
    }
  }

  @Nested
  class IdsTest extends IdGeneratorContract {
    IdsTest() {
      super(Backend.ZOOKEEPER);
    }
  }
}
