package io.ashlar.coordination.engine;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.CoordinationStats;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options, threads, counters and open resources of one coordinator. Thread-safe. */
public final class Scope {
  final Set<Outage> outages = ConcurrentHashMap.newKeySet();
  final LongAdder failures = new LongAdder();
  final LongAdder locksHeld = new LongAdder();
  final LongAdder locksAcquired = new LongAdder();
  final LongAdder locksLost = new LongAdder();
  final LongAdder configsRejected = new LongAdder();

  private final CoordinationOptions options;
  private final String backend;
  private final Workers workers;

  /**
   * Maps each open resource to the action that closes it. Each key describes itself by {@code
   * toString}.
   */
  private final Map<Object, Runnable> open = new ConcurrentHashMap<>();

  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /**
   * Creates a scope, whose threads start on demand.
   *
   * @param backend its kind and address, for messages
   */
  public Scope(CoordinationOptions options, String backend) {
    this.options = Objects.requireNonNull(options, "options");
    this.backend = backend;
    this.workers = new Workers(options.name());
  }

  /** Returns the options. */
  public CoordinationOptions options() {
    return options;
  }

  /** Returns how long the backend may take to respond after the wait for a lock is over. */
  public long lockGraceNanos() {
    return options.timeout().toNanos() / 10;
  }

  /** Returns the monotonic time by which leases are measured. */
  public long nanoTime() {
    return options.ticker().getAsLong();
  }

  Workers workers() {
    return workers;
  }

  /** Returns the key that consists of the prefix and the given segments. */
  public String key(String... segments) {
    return options.prefix() + "/" + String.join("/", segments);
  }

  /** Adds a resource, or closes it and throws if this scope is closed. */
  void add(Object resource, Runnable closer) {
    open.put(resource, closer);
    if (isClosing()) {
      closer.run();
      requireOpen();
    }
  }

  void remove(Object resource) {
    open.remove(resource);
  }

  boolean isClosing() {
    return isClosing.get();
  }

  void requireOpen() {
    if (isClosing()) {
      throw new IllegalStateException(this + " is closed");
    }
  }

  void cleanUp(Runnable task) {
    workers.cleanUp(List.of(task), options.timeout());
  }

  CoordinationStats stats() {
    return new CoordinationStats(
        outages.size(),
        failures.sum(),
        locksHeld.sum(),
        locksAcquired.sum(),
        locksLost.sum(),
        configsRejected.sum());
  }

  String describe() {
    return Stream.concat(open.keySet().stream(), outages.stream())
        .map(each -> "\n  " + each)
        .sorted()
        .collect(Collectors.joining("", this + (isClosing() ? ", closed" : ""), ""));
  }

  void onClose(Runnable action) {
    Object _ = closed.thenRun(action);
  }

  void close() {
    if (!isClosing.getAndSet(true)) {
      workers.cleanUp(List.copyOf(open.values()), options.timeout());
      workers.close();
      closed.complete(true);
    }
  }

  @Override
  public String toString() {
    return "coordination " + options.name() + " on " + backend;
  }
}
