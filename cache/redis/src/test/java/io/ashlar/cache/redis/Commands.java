package io.ashlar.cache.redis;

import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;

/** Connections on which another program talks to a server of the tests. */
final class Commands {
  private static final RedisClient CLIENT = RedisClient.create();

  static {
    CLIENT.setOptions(ClientOptions.builder().autoReconnect(false).build());
  }

  private Commands() {}

  /** Opens a connection that lasts until the server ends. */
  static RedisCommands<String, String> to(RedisServer server) {
    return CLIENT.connect(RedisURI.create(server.uri())).sync();
  }
}
