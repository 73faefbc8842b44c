package io.ashlar.cache.redis;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One process with two levels, another one that writes, and a server: everything that can happen
 * next is a step, and which one does is chosen from outside. In the end all is delivered and
 * connected, and what the process holds must be what the server has.
 */
final class Race {

  /** What may begin at any moment. */
  enum Event {
    GET,
    OWN_SET,
    FOREIGN_SET,
    FLUSH_ALL,
    RECONNECT
  }

  /** The cache under test. */
  interface Subject {
    CompletableFuture<@Nullable String> get(String key);

    CompletableFuture<?> set(String key, String value);
  }

  private final List<String> keys;
  private final Map<Event, Integer> left = new EnumMap<>(Event.class);
  private final IntUnaryOperator choice;
  private final SimulatedRedis redis = new SimulatedRedis();
  private final SimulatedRedis.Client other = redis.connect(true, key -> {});
  private final SimulatedStore store;
  private final Subject subject;

  /** Every step, to be printed. */
  final List<String> steps = new ArrayList<>();

  /** What must not be, in words. */
  private final List<String> wrong = new ArrayList<>();

  /** For each key the newest own write that was over, by its place among all writes. */
  private final Map<String, Integer> known = new HashMap<>();

  private int values;

  Race(
      int keys,
      Map<Event, Integer> events,
      boolean noloop,
      IntUnaryOperator choice,
      Function<RemoteStore, Subject> subject) {
    this.keys = List.of("a", "b", "c").subList(0, keys);
    this.left.putAll(events);
    this.choice = choice;
    this.store = new SimulatedStore(redis, noloop);
    this.subject = subject.apply(store);
  }

  /** Plays until nothing can happen any more. Returns what was wrong, such as a stale copy. */
  List<String> play() {
    while (step()) {
      // the steps say what happens
    }
    findStaleCopies();
    for (String key : keys) { // a copy that is right, but not watched over, becomes stale now
      foreignSet(key);
    }
    while (step()) {
      // the word travels
    }
    findStaleCopies();
    return wrong;
  }

  private void findStaleCopies() {
    for (String key : keys) {
      CompletableFuture<@Nullable String> response = subject.get(key);
      if (response.isDone() && !response.join().equals(redis.value(key))) {
        wrong.add(key + ": holds " + response.join() + ", server has " + redis.value(key));
      }
    }
  }

  private boolean step() {
    List<Runnable> possible = new ArrayList<>();
    BiConsumer<String, Runnable> may =
        (name, action) ->
            possible.add(() -> {
              steps.add(name);
              action.run();
            });
    if (store.requests() > 0) {
      may.accept("server reads a request", store::serverReads);
    }
    if (store.arriving() > 0) {
      may.accept("a message arrives", store::messageArrives);
    }
    for (int i = 0; i < store.responses(); i++) {
      int response = i;
      may.accept("response " + i + " is handed over", () -> store.handOver(response));
    }
    if (!store.isConnected()) {
      may.accept("connected again", store::reconnect);
    }
    left.forEach((event, count) -> {
      if (count > 0 && (event != Event.RECONNECT || store.isConnected())) {
        for (String key : event.compareTo(Event.FLUSH_ALL) < 0 ? keys : List.of("")) {
          may.accept(event + " " + key, () -> begin(event, key));
        }
      }
    });
    if (possible.isEmpty()) {
      return false;
    }
    possible.get(choice.applyAsInt(possible.size())).run();
    return true;
  }

  private void begin(Event event, String key) {
    left.merge(event, -1, Integer::sum);
    switch (event) {
      case GET -> get(key);
      case OWN_SET -> ownSet(key);
      case FOREIGN_SET -> foreignSet(key);
      case FLUSH_ALL -> other.flushAll();
      case RECONNECT -> store.disconnect();
    }
  }

  private void get(String key) {
    int atLeast = known.getOrDefault(key, -1);
    subject
        .get(key)
        .thenAccept(value -> {
          if (value != null && redis.order(value) < atLeast) {
            wrong.add(key + ": get returned " + value + ", older than an own write before it");
          }
        });
  }

  private void ownSet(String key) {
    String value = "own " + values++;
    subject.set(key, value).thenRun(() -> known.merge(key, redis.order(value), Math::max));
  }

  private void foreignSet(String key) {
    other.set(key, "foreign " + values++);
  }
}
