package io.ashlar.cache.redis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Redis as far as {@code CLIENT TRACKING} goes, in memory and in one thread: it remembers who has
 * read a key, tells all of them of the next change and forgets them. {@link TrackingContractTest}
 * holds it against a real server.
 */
final class SimulatedRedis {
  private final Map<String, String> values = new HashMap<>();
  private final Map<String, Set<Client>> watchers = new HashMap<>();
  private final Set<Client> clients = new LinkedHashSet<>();

  /** Everything that was ever written, in order. */
  private final List<String> written = new ArrayList<>();

  /** A connection with tracking on. What it is sent arrives when its owner takes it. */
  final class Client {
    private final boolean noloop;

    /** In the order in which the server sent them: what the client does with each. */
    final Queue<Runnable> arriving = new ArrayDeque<>();

    private final Consumer<@Nullable String> onInvalidation;

    private Client(boolean noloop, Consumer<@Nullable String> onInvalidation) {
      this.noloop = noloop;
      this.onInvalidation = onInvalidation;
    }

    @Nullable String get(String key) {
      if (clients.contains(this)) { // a request may be read after its sender has hung up
        watchers.computeIfAbsent(key, k -> new LinkedHashSet<>()).add(this);
      }
      return values.get(key);
    }

    void set(String key, String value) {
      values.put(key, value);
      written.add(value);
      changed(key, this);
    }

    void delete(String key) {
      if (values.remove(key) != null) {
        changed(key, this);
      }
    }

    void flushAll() {
      values.clear();
      watchers.clear();
      for (Client client : clients) {
        client.tell(null);
      }
    }

    void disconnect() {
      clients.remove(this);
      arriving.clear();
    }

    private void tell(@Nullable String key) {
      arriving.add(() -> onInvalidation.accept(key));
    }
  }

  /** Connects a client that is told of changes: by key, or by null if all are concerned. */
  Client connect(boolean noloop, Consumer<@Nullable String> onInvalidation) {
    Client client = new Client(noloop, onInvalidation);
    clients.add(client);
    return client;
  }

  private void changed(String key, Client by) {
    Set<Client> told = watchers.remove(key);
    if (told != null) {
      for (Client client : told) {
        if (clients.contains(client) && !(client.noloop && client == by)) {
          client.tell(key);
        }
      }
    }
  }

  @Nullable String value(String key) {
    return values.get(key);
  }

  /** The place of a value among all that were written. */
  int order(String value) {
    return written.indexOf(value);
  }

  List<String> keys() {
    return new ArrayList<>(values.keySet());
  }
}
