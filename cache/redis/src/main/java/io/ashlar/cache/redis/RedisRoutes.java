package io.ashlar.cache.redis;

import io.lettuce.core.KeyScanArgs;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Determines which server owns a key. */
interface RedisRoutes {

  /**
   * Starts to connect. Returns a stage that completes when every link has made its first connection
   * attempt.
   */
  CompletionStage<?> open();

  /** Sends a request about a key to the server that owns it, after the earlier ones of that key. */
  <T> CompletionStage<T> send(
      byte[] key, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request);

  /** Returns all selected keys that exist throughout the search, some of them possibly twice. */
  CompletionStage<List<byte[]>> keys(KeyScanArgs selection);

  /** Stops opening connections. The client closes those that are open. */
  void stop();

  /**
   * Returns routes that send every key to a single server, which may be the primary that Sentinel
   * currently reports.
   */
  static RedisRoutes single(TrackingConnection link) {
    return new RedisRoutes() {
      @Override
      public CompletionStage<?> open() {
        return link.open();
      }

      @Override
      public <T> CompletionStage<T> send(
          byte[] key, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request) {
        return link.send(request);
      }

      @Override
      public CompletionStage<List<byte[]>> keys(KeyScanArgs selection) {
        return link.keys(selection);
      }

      @Override
      public void stop() {
        link.stop();
      }
    };
  }
}
