package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RedisNamespaceTest {
  private static final byte[] KEY = "7".getBytes(UTF_8);

  private final List<String> events = new CopyOnWriteArrayList<>();
  private final List<String> disconnected = new CopyOnWriteArrayList<>();

  private RedisStore open(RedisStore owner, String prefix) {
    RedisStore store = owner.namespace(prefix);
    store.listen(
        new RemoteListener() {
          @Override
          public void invalidated(byte[] key) {
            events.add(prefix + new String(key, UTF_8));
          }

          @Override
          public void invalidatedAll() {}

          @Override
          public void lost() {
            disconnected.add(prefix);
          }

          @Override
          public void restored() {}
        });
    return store;
  }

  @Test
  void namespacesSeeOnlyTheirOwnKeysAndAreClosedIndependently() {
    try (RedisServer server = RedisServer.startOrSkip();
        RedisStore owner =
            RedisStore.builder(List.of(RedisURI.create(server.uri())))
                .timeout(Duration.ofMinutes(1))
                .connect()) {
      RedisStore users = open(owner, "users:");
      RedisStore items = open(owner, "items:");
      RedisStore invoices = open(owner, "invoices:");
      assertThat(users.get(KEY).toCompletableFuture().join()).isNull();

      users.put(KEY, KEY, Duration.ofHours(1)).toCompletableFuture().join();
      await().until(() -> !events.isEmpty());
      users.close();

      assertThat(items.get(KEY).toCompletableFuture().join()).isNull();
      assertThat(invoices.keys().toCompletableFuture().join()).isEmpty();
      assertThat(events).containsExactly("users:7");
      assertThat(users.get(KEY)).isCompletedExceptionally();
      assertThat(users.keys()).isCompletedExceptionally();
    }
  }

  @Test
  void namespacesLearnThatTheirOwnerHasClosedTheConnection() {
    try (RedisServer server = RedisServer.startOrSkip();
        RedisStore owner = RedisStore.connect(server.uri())) {
      open(owner, "users:");
      disconnected.clear();
    }

    assertThat(disconnected).contains("users:");
  }
}
