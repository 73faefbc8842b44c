package io.ashlar.coordination.raft;

import io.ashlar.coordination.engine.Feed;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Listing;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Watch;
import io.ashlar.raft.map.WatchEvent;
import io.ashlar.raft.map.WatchLaggedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A feed of the decoded entries below a key prefix. It first lists them, and then watches for
 * changes after the listing's revision. The watch starts only when the changes are requested, so a
 * lookup costs one query.
 */
final class PrefixFeed<T> implements Feed<List<T>> {
  private final ReplicatedMap map;
  private final String prefix;
  private final Function<KeyValue, Optional<T>> decoder;
  private final Predicate<T> isTombstone;
  private final Map<String, T> entries = new TreeMap<>();
  private @Nullable Long listedRevision;
  private @Nullable Watch watch;

  /**
   * Creates a feed, which sends no request yet.
   *
   * @param decoder returns empty for an entry that is to be ignored
   * @param isTombstone selects values that are reported once although they have been deleted
   */
  PrefixFeed(
      ReplicatedMap map,
      String prefix,
      Function<KeyValue, Optional<T>> decoder,
      Predicate<T> isTombstone) {
    this.map = map;
    this.prefix = prefix;
    this.decoder = decoder;
    this.isTombstone = isTombstone;
  }

  @Override
  public @Nullable List<T> next() {
    if (listedRevision == null) {
      Listing listing = MapStore.call(() -> map.list(prefix));
      listing.entries().forEach(this::put);
      listedRevision = listing.revision();
      return List.copyOf(entries.values());
    }
    if (watch == null) {
      watch = map.watch(prefix, listedRevision);
    }
    try {
      return apply(watch.next(MAX_WAIT));
    } catch (WatchLaggedException e) {
      return null;
    }
  }

  private List<T> apply(List<WatchEvent> events) {
    if (events.isEmpty()) {
      // A watch does not fail during an outage, but a read does. Read an arbitrary key, so that an
      // outage is reported.
      MapStore.call(() -> Optional.ofNullable(map.entry(prefix + "?")));
    }
    Map<String, T> state = new TreeMap<>();
    for (WatchEvent event : events) {
      T old = entries.remove(event.entry().key());
      if (!event.isDeletion()) {
        put(event.entry());
      } else if (old != null && isTombstone.test(old)) {
        state.put(event.entry().key(), old);
      }
    }
    state.putAll(entries);
    return List.copyOf(state.values());
  }

  private void put(KeyValue entry) {
    decoder.apply(entry).ifPresent(value -> entries.put(entry.key(), value));
  }

  @Override
  public void close() {
    if (watch != null) {
      watch.close();
    }
  }
}
