package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An in-memory remote store that responds immediately and is controlled by the test. */
final class MapStore extends RemoteStore {
  final Map<String, RemoteValue> values = new LinkedHashMap<>();

  /** Everything that was requested. */
  final List<String> requests = new ArrayList<>();

  boolean fails;
  boolean closed;
  @Nullable RemoteListener listener;

  void has(String key, String value, Duration remainingTtl) {
    values.put(key, new RemoteValue(value.getBytes(UTF_8), remainingTtl));
  }

  void has(String key, String value) {
    has(key, value, RemoteValue.FOREVER);
  }

  @Nullable String text(String key) {
    RemoteValue value = values.get(key);
    return value == null ? null : new String(value.bytes(), UTF_8);
  }

  private <T> CompletionStage<T> respond(String request, Supplier<T> response) {
    requests.add(request);
    return fails
        ? CompletableFuture.failedFuture(new IllegalStateException("gone"))
        : CompletableFuture.completedFuture(response.get());
  }

  @Override
  public void listen(RemoteListener newListener) {
    listener = newListener;
  }

  @Override
  public CompletionStage<@Nullable RemoteValue> get(byte[] key) {
    String name = new String(key, UTF_8);
    return respond("get " + name, () -> values.get(name));
  }

  @Override
  public CompletionStage<Void> put(byte[] key, byte[] value, Duration lifetime) {
    String name = new String(key, UTF_8);
    return respond(
        "put " + name,
        () -> {
          values.put(name, new RemoteValue(value, lifetime));
          return null;
        });
  }

  @Override
  public CompletionStage<Void> remove(byte[] key) {
    String name = new String(key, UTF_8);
    return respond(
        "remove " + name,
        () -> {
          values.remove(name);
          return null;
        });
  }

  @Override
  public CompletionStage<Boolean> replace(
      byte[] key, byte @Nullable [] expected, byte @Nullable [] value, Duration lifetime) {
    String name = new String(key, UTF_8);
    return respond(
        "replace " + name,
        () -> {
          RemoteValue present = values.get(name);
          if (!Arrays.equals(present == null ? null : present.bytes(), expected)) {
            return false;
          }
          if (value == null) {
            values.remove(name);
          } else {
            values.put(name, new RemoteValue(value, lifetime));
          }
          return true;
        });
  }

  @Override
  public CompletionStage<List<byte[]>> keys() {
    return respond("keys", () -> values.keySet().stream().map(key -> key.getBytes(UTF_8)).toList());
  }

  @Override
  public void close() {
    closed = true;
  }
}
