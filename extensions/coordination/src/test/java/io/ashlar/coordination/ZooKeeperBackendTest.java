package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.coordination.zookeeper.ZooKeeperLocks;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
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
    void acquisitionIsRetriedIfItsNodeVanishesBeforeTheTokenIsRead() {
      CuratorFramework curator = curator();
      curator.start();
      AtomicInteger writes = new AtomicInteger();
      InvocationHandler sabotage =
          (proxy, method, arguments) -> {
            if (method.getName().equals("setData") && writes.incrementAndGet() == 1) {
              curator.delete().deletingChildrenIfNeeded().forPath("/" + clients.name);
            }
            return method.invoke(curator, arguments);
          };
      CuratorFramework sabotaged =
          (CuratorFramework)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(), new Class<?>[] {CuratorFramework.class}, sabotage);

      DistributedLock.Hold hold =
          clients.closing(ZooKeeperLocks.of(sabotaged, clients.options)).lock("report").acquire();

      assertThat(hold.token()).isPositive();
      assertThat(writes).hasValueGreaterThan(1);
    }

    @Test
    void lockSurvivesASilentConnection() {
      assertLockSurvivesASilentConnection(Duration.ofSeconds(10));
    }

    @Test
    void timeoutAppliesEvenIfCuratorRetriesForever() {
      Cable cable = clients.cable();
      cable.cut();
      CuratorFramework curator =
          clients.closing(
              CuratorFrameworkFactory.newClient("127.0.0.1:" + cable.port(), new RetryForever(10)));
      curator.start();
      ZooKeeperLocks locks =
          clients.closing(
              ZooKeeperLocks.of(curator, clients.options.withTimeout(Duration.ofMillis(100))));

      assertThatThrownBy(locks.lock("report")::acquire)
          .isInstanceOf(BackendUnavailableException.class);
      assertThatThrownBy(() -> locks.ids("orders", IdOptions.ofDefaults()))
          .isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void deniedAccessFailsImmediately() throws Exception {
      CuratorFramework curator = curator();
      curator.start();
      curator.create().withACL(ZooDefs.Ids.READ_ACL_UNSAFE).forPath("/" + clients.name);

      assertThatThrownBy(clients.locks().lock("report")::acquire)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("check the ACL");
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
