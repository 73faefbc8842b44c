package io.ashlar.rpc.server;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * The calls whose results are push streams. They do not end by themselves, so a closing server ends
 * them instead of draining them. Thread-safe.
 */
public final class Subscriptions {
  private record Subscription(Executor connection, Runnable end) {}

  private final Map<CallContext, Subscription> open = new ConcurrentHashMap<>();

  /**
   * Selects the connections that are closing. It grows before the map is read, so either the
   * closing or the adding thread ends a call.
   */
  private final List<Predicate<Executor>> closing = new CopyOnWriteArrayList<>();

  Subscriptions() {}

  /**
   * Adds a call.
   *
   * @param connection the thread of its connection
   * @param end ends the call. Any thread may run it, possibly twice
   */
  void add(CallContext call, Executor connection, Runnable end) {
    open.put(call, new Subscription(connection, end));
    if (call.hasEnded()) {
      remove(call);
    } else if (closing.stream().anyMatch(each -> each.test(connection))) {
      end.run();
    }
  }

  void remove(CallContext call) {
    open.remove(call);
  }

  /** Ends all subscriptions, including those that begin later. */
  void close() {
    endIf(connection -> true);
  }

  /** Ends the subscriptions whose connections run in certain threads, including later ones. */
  public void endIf(Predicate<Executor> connection) {
    closing.add(connection);
    for (Subscription subscription : open.values()) {
      if (connection.test(subscription.connection)) {
        subscription.end.run();
      }
    }
  }
}
