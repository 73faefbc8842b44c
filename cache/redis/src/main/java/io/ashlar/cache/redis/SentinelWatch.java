package io.ashlar.cache.redis;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps asking Sentinel for the primary. After a planned failover, the former primary stays
 * writable for about ten seconds, and then discards what it has acknowledged meanwhile.
 *
 * <p>Lettuce's {@code MasterReplica} connection follows Sentinel too, but it hides the connection
 * on which tracking must be enabled. Unlike a subscription, a poll cannot miss an announcement.
 * Confined to the scheduler's thread, whose shutdown ends the polls.
 */
final class SentinelWatch {
  private static final Logger LOG = LoggerFactory.getLogger(SentinelWatch.class);
  private static final long INTERVAL_MILLIS = 250;

  private final RedisClient client;
  private final RedisURI uri;
  private final Predicate<SocketAddress> leaveUnlessAt;
  private @Nullable CompletableFuture<StatefulRedisSentinelConnection<String, String>> connection;

  /** The latest poll, whose result says whether the connection can be used again. */
  private CompletableFuture<Boolean> poll = CompletableFuture.completedFuture(false);

  /**
   * Creates a watch.
   *
   * @param leaveUnlessAt receives the primary's address, and returns whether it was already in use
   */
  SentinelWatch(RedisClient client, RedisURI uri, Predicate<SocketAddress> leaveUnlessAt) {
    this.client = client;
    this.uri = uri;
    this.leaveUnlessAt = leaveUnlessAt;
  }

  void start(ScheduledExecutorService scheduler) {
    Object _ =
        scheduler.scheduleWithFixedDelay(this::ask, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void ask() {
    if (!poll.isDone()) {
      return;
    }
    // After a change, this watch chooses its Sentinel again, as the new connection does. Two
    // Sentinels that disagree would otherwise cause one reconnect after another.
    if (connection == null || !poll.resultNow()) {
      if (connection != null) {
        Object _ = connection.thenCompose(StatefulRedisSentinelConnection::closeAsync);
      }
      connection = client.connectSentinelAsync(StringCodec.UTF8, uri);
    }
    poll =
        connection
            .thenCompose(
                sentinel -> sentinel.async().getMasterAddrByName(uri.getSentinelMasterId()))
            .thenApply(primary -> primary != null && leaveUnlessAt.test(primary))
            .exceptionally(failure -> {
              LOG.debug("no Sentinel of {} has named the primary", uri, failure);
              return false;
            });
  }
}
