package io.ashlar.messaging.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import io.lettuce.core.sentinel.api.sync.RedisSentinelCommands;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FailoverWatchTest {
  // Each Sentinel is represented by the epoch that it knows.
  private final AtomicInteger first = new AtomicInteger(1);
  private final AtomicInteger second = new AtomicInteger(1);
  private AtomicInteger firstReachable = second;

  @Test
  void queueReconnectsAtOnceAndAgainWhenTheSentinelThatItAsksKnowsOfTheFailover() {
    List<Integer> epochsOfConnections = new ArrayList<>();
    try (RedisClient client = new Client()) {
      FailoverWatch watch =
          new FailoverWatch(client, () -> epochsOfConnections.add(firstReachable.get()));
      poll(watch);
      firstReachable = first;

      second.set(2);
      poll(watch);
      first.set(2);
      poll(watch);
    }

    assertThat(epochsOfConnections).containsExactly(1, 1, 2, 2);
  }

  private static void poll(FailoverWatch watch) {
    for (int left = 3; left > 0; left--) {
      watch.run();
    }
  }

  private final class Client extends RedisClient {
    @Override
    @SuppressWarnings("unchecked") // A class literal has no type arguments.
    public StatefulRedisSentinelConnection<String, String> connectSentinel() {
      AtomicInteger epoch = firstReachable;
      Object commands =
          stub(
              RedisSentinelCommands.class,
              "masters",
              () -> List.of(Map.of("name", "main", "config-epoch", epoch.toString())));
      return stub(StatefulRedisSentinelConnection.class, "sync", () -> commands);
    }
  }

  /** Returns an object whose other methods do nothing. */
  private static <T> T stub(Class<T> type, String methodName, Supplier<Object> result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) ->
                method.getName().equals(methodName) ? result.get() : null));
  }
}
