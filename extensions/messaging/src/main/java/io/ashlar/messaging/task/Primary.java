package io.ashlar.messaging.task;

import io.ashlar.resilience.concurrent.Blocking;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The server that holds a queue: the one at the client's address, or the one that its Sentinels
 * name. After a planned failover, the former primary stays writable for about ten seconds, and then
 * discards what it has acknowledged meanwhile, so the queue must keep asking. Thread-safe.
 */
final class Primary implements AutoCloseable {
  private final RedisClient client;
  private final @Nullable Sentinels sentinels;

  /** The address that a Sentinel has named for the latest connection. */
  private final AtomicReference<@Nullable InetSocketAddress> inUse = new AtomicReference<>();

  Primary(RedisClient client) {
    this.client = client;
    RedisURI uri = uriOf(client);
    sentinels = uri.getSentinels().isEmpty() ? null : new Sentinels(client, uri);
  }

  /**
   * Reads the client's field, because Lettuce has no getter, and names the Sentinels nowhere else.
   */
  private static RedisURI uriOf(RedisClient client) {
    try {
      Field field = RedisClient.class.getDeclaredField("redisURI");
      field.setAccessible(true);
      return (RedisURI) field.get(client);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("TaskQueue does not support this version of Lettuce", e);
    }
  }

  /** Opens a connection, and blocks meanwhile. */
  StatefulRedisConnection<byte[], byte[]> connect() {
    if (sentinels == null) {
      return client.connect(ByteArrayCodec.INSTANCE);
    }
    InetSocketAddress address = ask(sentinels);
    inUse.set(address);
    return client.connect(ByteArrayCodec.INSTANCE, sentinels.uriOf(address));
  }

  boolean hasSentinels() {
    return sentinels != null;
  }

  /** Asks the Sentinels, and returns true once for each change of the primary. */
  boolean hasChanged() {
    if (sentinels == null) {
      return false;
    }
    InetSocketAddress address = ask(sentinels);
    return !address.equals(inUse.getAndSet(address));
  }

  /** Reports that the server of the latest connection has rejected a write as a replica. */
  void reportReplica() {
    if (sentinels != null) {
      sentinels.reportReplica(inUse.get());
    }
  }

  private static InetSocketAddress ask(Sentinels sentinels) {
    try {
      return Blocking.get(sentinels.primary());
    } catch (ExecutionException e) {
      throw new RedisConnectionException(
          "no Sentinel has named the primary: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RedisConnectionException("interrupted while asking Sentinel", e);
    }
  }

  @Override
  public void close() {
    if (sentinels != null) {
      sentinels.close();
    }
  }
}
