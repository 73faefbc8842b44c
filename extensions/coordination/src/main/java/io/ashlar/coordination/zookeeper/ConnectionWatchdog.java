package io.ashlar.coordination.zookeeper;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes ZooKeeper's client reconnect if a request gets no response. The session survives that. By
 * itself, the client notices a silently dead connection only after two thirds of the session
 * timeout, when a lock's lease is already over. Thread-safe.
 */
final class ConnectionWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionWatchdog.class);
  private static final long MIN_TIMEOUT_MILLIS = 1_000;

  private final CuratorFramework curator;

  /** Keeps the other requests of a dead connection from closing its replacement. */
  private final AtomicLong generation = new AtomicLong();

  ConnectionWatchdog(CuratorFramework curator) {
    this.curator = curator;
  }

  /** Makes a request in this thread, and closes the connection if it exceeds the timeout. */
  <T> T watch(Callable<T> request, Duration timeout) throws Exception {
    ZooKeeper client = curator.getZookeeperClient().getZooKeeper();
    long watched = generation.get();
    CompletableFuture<Boolean> isLate = new CompletableFuture<>();
    Object unused =
        isLate
            .completeOnTimeout(
                client.getState().isConnected(),
                Math.max(MIN_TIMEOUT_MILLIS, timeout.toMillis()),
                TimeUnit.MILLISECONDS)
            .thenAccept(late -> {
              if (late && generation.compareAndSet(watched, watched + 1)) {
                reconnect(client);
              }
            });
    try {
      return request.call();
    } finally {
      isLate.complete(false);
    }
  }

  private static void reconnect(ZooKeeper client) {
    LOG.warn("ZooKeeper has not responded to the renewal of a lock; reconnecting");
    try {
      // Despite its name, this is the only public method that keeps the session.
      client.getTestable().closeSocket();
      // The client's thread notices the closed socket only when it has something to send.
      client.exists("/", false, (code, path, context, stat) -> {}, null);
    } catch (IOException | LinkageError e) {
      LOG.warn("Cannot close the connection to ZooKeeper", e);
    }
  }
}
