package io.ashlar.messaging.task;

import io.ashlar.messaging.engine.Loop;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Notices when Sentinel names a new primary. After a planned failover, the former primary stays
 * writable for about ten seconds, and then discards what it has acknowledged meanwhile.
 *
 * <p>A {@link RedisClient} does not reveal its address, which Lettuce's own support for Sentinel
 * needs, nor the name of its primary. This class therefore polls the configuration epochs of all
 * primaries, one of which grows with each failover. Confined to the thread of its loop.
 */
final class FailoverWatch implements Loop.Step {
  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RedisClient client;
  private final Runnable onFailover;
  private @Nullable StatefulRedisSentinelConnection<String, String> connection;

  /** Empty at first, because a failover may have happened since the queue has connected. */
  private Set<String> epochs = Set.of();

  FailoverWatch(RedisClient client, Runnable onFailover) {
    this.client = client;
    this.onFailover = onFailover;
  }

  @Override
  public long run() {
    Set<String> latest = new HashSet<>();
    boolean isNewConnection = connection == null;
    try {
      // Without Sentinels in its address, the client connects to the server itself.
      StatefulRedisSentinelConnection<String, String> sentinel =
          connection == null ? client.connectSentinel() : connection;
      connection = sentinel;
      sentinel.setTimeout(TIMEOUT);
      sentinel
          .sync()
          .masters()
          .forEach(primary -> latest.add(primary.get("name") + " " + primary.get("config-epoch")));
    } catch (RedisException e) {
      finish();
      boolean isRejected = e instanceof RedisCommandExecutionException;
      if (isRejected && epochs.isEmpty() && !e.toString().contains("NOPERM")) {
        return Long.MAX_VALUE; // The server does not know the command, so it is not a Sentinel.
      }
      throw e;
    }
    if (latest.equals(epochs)) {
      return INTERVAL.toNanos();
    }
    onFailover.run();
    if (!isNewConnection) {
      // The queue will ask the first reachable Sentinel, which may not know of the failover yet. A
      // new connection reaches that same Sentinel, so the queue reconnects again once it knows.
      finish();
      return 0;
    }
    epochs = latest;
    return INTERVAL.toNanos();
  }

  @Override
  public void finish() {
    if (connection != null) {
      Object _ = connection.closeAsync();
      connection = null;
    }
  }
}
