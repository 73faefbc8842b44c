package io.ashlar.resilience.redis;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs concurrent clients of a test. */
final class Clients {
  private Clients() {}

  /** Runs a client in a thread of its own. */
  static <T> CompletableFuture<T> start(Supplier<T> client) {
    return CompletableFuture.supplyAsync(client, task -> new Thread(task).start());
  }
}
