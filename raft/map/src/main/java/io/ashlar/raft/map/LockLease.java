package io.ashlar.raft.map;

import io.ashlar.raft.client.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lease shared by all of a client's locks that have the same time to live. It is granted on
 * demand, and again after it was lost. Confined to the event loop.
 */
final class LockLease {
  private final Caller caller;
  private final Supplier<CompletableFuture<Lease>> grants;

  /**
   * The callbacks that wait for the lease. They are kept in a list, because the dependent stages of
   * a future would run in reverse order.
   */
  private final List<BiConsumer<@Nullable Lease, @Nullable Throwable>> waiting = new ArrayList<>();

  private volatile @Nullable Lease lease;
  private long lastRequest;

  LockLease(Caller caller, Supplier<CompletableFuture<Lease>> grants) {
    this.caller = caller;
    this.grants = grants;
  }

  Caller caller() {
    return caller;
  }

  long nextRequest() {
    return ++lastRequest;
  }

  /** Calls back with the lease or a failure, in the order of the calls. */
  void use(BiConsumer<@Nullable Lease, @Nullable Throwable> callback) {
    Lease current = lease;
    if (current != null && current.isAlive()) {
      callback.accept(current, null);
      return;
    }
    waiting.add(callback);
    if (waiting.size() == 1) {
      Object unused =
          grants
              .get()
              .whenComplete((granted, failure) -> {
                lease = granted;
                var callbacks = List.copyOf(waiting);
                waiting.clear();
                callbacks.forEach(next -> next.accept(granted, failure));
              });
    }
  }

  /** Ends the lease if it has this id. Any thread may call this. */
  void onRevoked(long id) {
    Lease current = lease;
    if (current != null && current.id() == id) {
      current.finish(true);
    }
  }
}
