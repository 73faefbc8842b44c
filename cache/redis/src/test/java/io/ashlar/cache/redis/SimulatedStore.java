package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A remote level on a {@link SimulatedRedis}, in which every step has to be made by the test: the
 * server reads a request; a message arrives; a response that has arrived reaches a caller that
 * waits for it (later messages may overtake it there, as threads do).
 */
final class SimulatedStore extends RemoteStore {
  private final SimulatedRedis redis;
  private final boolean noloop;
  private @Nullable RemoteListener listener;
  private SimulatedRedis.@Nullable Client client;

  /** Sent, not read by the server. */
  private final Queue<Runnable> requests = new ArrayDeque<>();

  /** Arrived, not handed over. */
  private final List<Runnable> responses = new ArrayList<>();

  /** Those that wait, to be failed when the connection is lost. */
  private final List<CompletableFuture<?>> waiting = new ArrayList<>();

  SimulatedStore(SimulatedRedis redis, boolean noloop) {
    this.redis = redis;
    this.noloop = noloop;
  }

  @Override
  public void listen(RemoteListener newListener) {
    listener = newListener;
    client = connect();
  }

  private SimulatedRedis.Client connect() {
    RemoteListener told = Objects.requireNonNull(listener);
    return redis.connect(
        noloop,
        key -> {
          if (key == null) {
            told.invalidatedAll();
          } else {
            told.invalidated(key.getBytes(UTF_8));
          }
        });
  }

  // What the schedule does.

  boolean isConnected() {
    return client != null;
  }

  int requests() {
    return requests.size();
  }

  int arriving() {
    return client == null ? 0 : client.arriving.size();
  }

  int responses() {
    return responses.size();
  }

  void serverReads() {
    requests.remove().run();
  }

  void messageArrives() {
    Objects.requireNonNull(client).arriving.remove().run();
  }

  void handOver(int response) {
    responses.remove(response).run();
  }

  /** The connection breaks. What was sent may still be read by the server. */
  void disconnect() {
    Objects.requireNonNull(client).disconnect();
    client = null;
    Objects.requireNonNull(listener).lost();
    for (CompletableFuture<?> asked : List.copyOf(waiting)) {
      responses.add(() -> asked.completeExceptionally(new IllegalStateException("lost")));
    }
    waiting.clear();
  }

  void reconnect() {
    client = connect();
    Objects.requireNonNull(listener).restored();
  }

  // What the cache does.

  private <T> CompletableFuture<T> send(Function<SimulatedRedis.Client, T> request) {
    SimulatedRedis.Client sender = client;
    if (sender == null) {
      return CompletableFuture.failedFuture(new IllegalStateException("not connected"));
    }
    CompletableFuture<T> asked = new CompletableFuture<>();
    waiting.add(asked);
    requests.add(() -> {
      T response = request.apply(sender);
      sender.arriving.add(() -> {
        waiting.remove(asked);
        responses.add(() -> asked.complete(response));
      });
    });
    return asked;
  }

  @Override
  public CompletionStage<@Nullable RemoteValue> get(byte[] key) {
    return send(sender -> {
      String value = sender.get(new String(key, UTF_8));
      return value == null ? null : new RemoteValue(value.getBytes(UTF_8), RemoteValue.FOREVER);
    });
  }

  @Override
  public CompletionStage<Void> put(byte[] key, byte[] value, Duration lifetime) {
    return send(sender -> {
      sender.set(new String(key, UTF_8), new String(value, UTF_8));
      return null;
    });
  }

  @Override
  public CompletionStage<Void> remove(byte[] key) {
    return send(sender -> {
      sender.delete(new String(key, UTF_8));
      return null;
    });
  }

  @Override
  public CompletionStage<Boolean> replace(
      byte[] key, byte @Nullable [] expected, byte @Nullable [] value, Duration lifetime) {
    throw new UnsupportedOperationException("not part of the schedules");
  }

  @Override
  public CompletionStage<List<byte[]>> keys() {
    return send(sender -> redis.keys().stream().map(key -> key.getBytes(UTF_8)).toList());
  }

  @Override
  public void close() {
    client = null;
  }
}
