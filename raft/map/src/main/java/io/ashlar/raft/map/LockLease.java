package io.ashlar.raft.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lease shared by all of a client's locks that have the same time to live. It is granted on
 * demand, and again after it was lost. Confined to the event loop.
 */
final class LockLease {
  private final Supplier<CompletableFuture<Lease>> grants;

  /**
   * The callbacks that wait for the lease. They are kept in a list, because the dependent stages of
   * a future would run in reverse order.
   */
  private final List<BiConsumer<@Nullable Lease, @Nullable Throwable>> waiting = new ArrayList<>();

  private volatile @Nullable Lease lease;
  private long lastRequest;

  LockLease(Supplier<CompletableFuture<Lease>> grants) {
    this.grants = grants;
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
      Object _ =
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

  /** Revokes the lease, or does so when it has been granted. */
  void close() {
    Optional.ofNullable(lease).ifPresent(Lease::close);
    if (!waiting.isEmpty()) {
      waiting.add((granted, failure) -> Optional.ofNullable(granted).ifPresent(Lease::close));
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
