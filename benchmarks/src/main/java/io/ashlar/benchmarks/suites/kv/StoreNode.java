package io.ashlar.benchmarks.suites.kv;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A node of a replicated store, embedded in this JVM. All nodes hold a copy of each entry. */
public interface StoreNode extends AutoCloseable {
  /** Waits until all three nodes take part. */
  void awaitAll();

  /** Starts to write an entry, which ends when as many copies have it as the system requires. */
  CompletableFuture<?> put(byte[] key, byte[] value);

  /** Starts to read an entry. */
  CompletableFuture<byte @Nullable []> get(byte[] key);

  /**
   * Returns the entries of a map in which the last write wins, if the system has that as a choice.
   */
  default Optional<StoreNode> lastWriteWins() {
    return Optional.empty();
  }

  /** Writes an entry and waits for that. */
  default void putAndWait(byte[] key, byte[] value) {
    put(key, value).join();
  }

  /** Reads an entry and waits for it. */
  default byte @Nullable [] getAndWait(byte[] key) {
    return get(key).join();
  }

  @Override
  void close();
}
