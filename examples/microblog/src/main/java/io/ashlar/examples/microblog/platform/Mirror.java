package io.ashlar.examples.microblog.platform;

import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Listing;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Watch;
import io.ashlar.resilience.ResilienceException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory copy of the keys with one prefix in the Raft group's map. Reads never wait, and keep
 * working without a leader. Keys are never deleted. Thread-safe.
 */
public final class Mirror implements AutoCloseable {
  private final ReplicatedMap map;
  private final String prefix;
  private final Map<String, KeyValue> entries = new ConcurrentHashMap<>();
  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
  private final Thread watcher;

  /** Waits for the current entries, and follows their changes. */
  public Mirror(ReplicatedMap map, String prefix) {
    this.map = map;
    this.prefix = prefix;
    long revision = Startup.await("the Raft group", this::list);
    watcher = new Thread(() -> follow(revision), "mirror of " + prefix);
    watcher.setDaemon(true);
    watcher.start();
  }

  private long list() {
    Listing listing = map.list(prefix);
    listing.entries().stream()
        .sorted(Comparator.comparingLong(KeyValue::revision))
        .forEach(this::apply);
    return listing.revision();
  }

  private void follow(long firstRevision) {
    long revision = firstRevision;
    while (!Thread.currentThread().isInterrupted()) {
      try (Watch watch = map.watch(prefix, revision < 0 ? list() : revision)) {
        while (true) {
          watch.next(Duration.ofMinutes(1)).forEach(event -> apply(event.entry()));
        }
      } catch (ResilienceException e) {
        // The watch has missed changes, or there is no leader. List all entries again.
        revision = -1;
      } catch (IllegalStateException closed) {
        return;
      }
    }
  }

  private void apply(KeyValue entry) {
    String key = entry.key().substring(prefix.length());
    entries.put(key, entry);
    listeners.forEach(listener -> listener.accept(key));
  }

  /** {@return the entry of a key without the prefix, or null if there is none} */
  public @Nullable KeyValue get(String key) {
    return entries.get(key);
  }

  /**
   * Changes a value atomically in the group. An absent value is empty. The local copy is updated
   * asynchronously.
   */
  public void update(String key, UnaryOperator<byte[]> change) {
    byte[] old;
    do {
      old = map.get(prefix + key);
    } while (!map.compareAndSet(prefix + key, old, change.apply(old == null ? new byte[0] : old)));
  }

  /** Adds a listener that gets each changed key, and must not block. */
  public void listen(Consumer<String> listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {
    watcher.interrupt();
  }
}
