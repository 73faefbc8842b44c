package io.ashlar.cache.redis;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Keeps the requests of each key in order, by allowing only one batch of them in flight.
 *
 * <p>One connection would keep that order by itself. But a cluster redirects requests, and a later
 * one could reach the new server first. Requests that arrive during a batch form the next one, so a
 * busy key is not limited to one request per round trip, and no request waits for more than one
 * other batch. Thread-safe.
 *
 * @param <R> type of the requests
 */
final class KeyQueues<R> {
  private final BiFunction<byte[], List<R>, CompletableFuture<?>> sender;

  /** The next batch of each key that has one in flight. A list is guarded by its map entry. */
  private final Map<ByteBuffer, List<R>> waiting = new ConcurrentHashMap<>();

  /**
   * Creates empty queues.
   *
   * @param sender sends a key's batch in order, and never throws; its future completes when all of
   *     the requests have
   */
  KeyQueues(BiFunction<byte[], List<R>, CompletableFuture<?>> sender) {
    this.sender = sender;
  }

  void add(byte[] key, R request) {
    List<R> now = new ArrayList<>(1);
    waiting.compute(
        ByteBuffer.wrap(key),
        (_, next) -> {
          (next == null ? now : next).add(request);
          return next == null ? new ArrayList<>() : next;
        });
    drain(key, now);
  }

  /** Loops instead of recursing, because batches end immediately while a server is down. */
  private void drain(byte[] key, List<R> first) {
    for (List<R> batch = first; !batch.isEmpty(); batch = takeNext(key)) {
      CompletableFuture<?> sent = sender.apply(key, batch);
      if (!sent.isDone()) {
        Object _ = sent.whenComplete((_, _) -> drain(key, takeNext(key)));
        return;
      }
    }
  }

  /** Returns the next batch. If it is empty, the key is idle again. */
  private List<R> takeNext(byte[] key) {
    List<R> batch = new ArrayList<>();
    waiting.computeIfPresent(
        ByteBuffer.wrap(key),
        (_, next) -> {
          batch.addAll(next);
          return next.isEmpty() ? null : new ArrayList<>();
        });
    return batch;
  }
}
