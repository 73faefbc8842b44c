package io.ashlar.kv.node;

import io.ashlar.kv.Explanation;
import io.ashlar.kv.KvException;
import io.ashlar.kv.coordinator.InspectOperation;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.coordinator.ReadOperation;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.network.codec.Format;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The common part of both kinds of buckets. It turns keys and values into bytes, and calls into
 * operations.
 *
 * @param node the node that carries out the calls
 * @param space the bucket
 * @param keys the format of the keys
 * @param values the format of the values
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
record BucketAccess<K, V>(NodeRuntime node, Keyspace space, Format<K> keys, Format<V> values) {
  private static final int MAX_KEY = 32_768;
  private static final int MAX_VALUE = 8 << 20;

  /** Begins an asynchronous call, whose future also fails if an argument is rejected. */
  static <T extends @Nullable Object> CompletableFuture<T> begin(
      Supplier<CompletableFuture<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call) {
    return node.await(call);
  }

  BucketSpec spec() {
    return space.spec;
  }

  /** Returns the node's time of day. */
  long millis() {
    return node.settings().clock().millis();
  }

  byte[] key(K key) {
    byte[] encoded = keys.encode(Objects.requireNonNull(key, "key"));
    if (encoded.length > MAX_KEY) {
      throw new IllegalArgumentException(
          "the key has " + encoded.length + " bytes, must have <= " + MAX_KEY);
    }
    byte[] bytes = KeyLayout.withoutPartition(space.id, encoded);
    KeyLayout.setPartition(bytes, space.table.partition(KeyLayout.hash(bytes)));
    return bytes;
  }

  byte[] value(V value) {
    byte[] encoded = values.encode(Objects.requireNonNull(value, "value"));
    if (encoded.length > MAX_VALUE) {
      throw new IllegalArgumentException(
          "the value has " + encoded.length + " bytes, must have <= " + MAX_VALUE);
    }
    return encoded;
  }

  V decode(byte[] bytes) {
    V value = values.decode(bytes);
    if (value == null) {
      throw new KvException("a stored value is null: was the bucket used with another type?");
    }
    return value;
  }

  int requireQuorum(String name, int quorum) {
    if (quorum < 1 || quorum > space.spec.replicas()) {
      throw new IllegalArgumentException(
          name + "=" + quorum + ", must be from 1 to " + space.spec.replicas() + ", the replicas");
    }
    return quorum;
  }

  /** Reads a cell; null if no replica of the quorum has any. */
  CompletableFuture<byte @Nullable []> read(byte[] key, int quorum) {
    Operation operation = new ReadOperation(node.coordinator(), space, key, quorum);
    node.submit(operation);
    return operation.result;
  }

  CompletableFuture<@Nullable Void> write(WriteRequest request) {
    Operation operation = node.coordinator().writing(space, request);
    node.submit(operation);
    return operation.result.thenApply(nothing -> null);
  }

  /** Asks all replicas of a key for their cells. */
  Explanation explain(K key, int quorum) {
    InspectOperation operation = new InspectOperation(node.coordinator(), space, key(key), quorum);
    node.await(() -> {
      node.submit(operation);
      return operation.result;
    });
    return operation.explanation(
        key instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(key));
  }
}
