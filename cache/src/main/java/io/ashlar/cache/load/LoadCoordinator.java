package io.ashlar.cache.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.cache.BulkLoader;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.CacheStats;
import io.ashlar.cache.LoadInterruptedException;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.load.Claim.Kind;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.store.RequestCounts;
import io.ashlar.cache.table.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads each absent key once, however many callers miss it.
 *
 * <p>Every load takes the same three steps. {@link #claim} registers it, or finds the claim to wait
 * for. The loader then runs without the lock. {@link #complete} stores the result if the load is
 * still registered, which it is unless the key was written or invalidated meanwhile. A result that
 * is not stored goes to the removal listener. Blocking, bulk, asynchronous and background loads
 * differ only in how the loader is run.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class LoadCoordinator<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.cache.Cache");

  private final String name;
  private final EntryStore<K, V> store;
  private final EntryReader<K, V> reader;

  @GuardedBy("store.lock")
  private final Claims<K, V> claims;

  private final RequestCounts requests;
  private final LongSupplier ticker;
  private final Executor executor;

  @GuardedBy("store.lock")
  private long successes;

  @GuardedBy("store.lock")
  private long failures;

  @GuardedBy("store.lock")
  private long totalNanos;

  public LoadCoordinator(
      String name,
      EntryStore<K, V> store,
      Claims<K, V> claims,
      RequestCounts requests,
      LongSupplier ticker,
      Executor executor) {
    this.name = name;
    this.store = store;
    this.reader = store.reader();
    this.claims = claims;
    this.requests = requests;
    this.ticker = ticker;
    this.executor = executor;
  }

  /** Returns the value of a key, claims the key, or finds another claim to wait for. */
  Ticket<K, V> claim(K key, int hash) {
    long start = ticker.getAsLong();
    long now = store.lockAt(store.timeOf(start));
    try {
      Entry<K, V> entry = store.findLive(key, hash, now);
      if (entry != null) {
        boolean refreshes = reader.isStale(entry, now) && claims.loadOf(key, hash) == null;
        Claim<K, V> refresh = refreshes ? register(Kind.REFRESH, key, hash, entry, start) : null;
        return new Ticket.Hit<>(Objects.requireNonNull(reader.use(entry, now)), refresh);
      }
      Claim<K, V> other = claims.blockerOf(key, hash);
      if (other != null) {
        return new Ticket.Wait<>(other.expectWaiter());
      }
      // A refresh may be queued behind this very thread, or hang. So a miss never waits for one.
      discardRefresh(key, hash, now);
      return register(Kind.LOAD, key, hash, null, start);
    } finally {
      store.lock.unlock();
    }
  }

  @GuardedBy("store.lock")
  private void discardRefresh(K key, int hash, long now) {
    Claim<K, V> refresh = claims.loadOf(key, hash);
    if (refresh != null) {
      boolean hasExpired = refresh.oldEntry != null && reader.hasExpired(refresh.oldEntry, now);
      refresh.discardCause = hasExpired ? RemovalCause.EXPIRED : RemovalCause.REPLACED;
      claims.remove(refresh);
    }
  }

  @GuardedBy("store.lock")
  private Claim<K, V> register(Kind kind, K key, int hash, @Nullable Entry<K, V> old, long start) {
    Claim<K, V> load = claims.add(kind, key, hash);
    load.startNanos = start;
    load.oldEntry = old;
    load.oldValue = old == null ? null : old.value();
    return load;
  }

  void complete(List<Claim<K, V>> batch) {
    complete(batch.get(0), batch.subList(1, batch.size()));
  }

  /**
   * Ends the loads of one call of a loader, whose outcomes are recorded. All values are stored
   * before any user code runs, because that code may read other keys of the batch.
   *
   * @param rest the other loads of a batch; separate so that a single load needs no list
   */
  private void complete(Claim<K, V> first, List<Claim<K, V>> rest) {
    long end = first.startNanos;
    try {
      end = ticker.getAsLong();
    } catch (RuntimeException | Error e) {
      first.fail(e);
      rest.forEach(load -> load.fail(e));
    }
    long now = store.lockAt(store.timeOf(end));
    try {
      storeAndEnd(first, now);
      for (int i = 0; i < rest.size(); i++) {
        storeAndEnd(rest.get(i), now);
      }
      totalNanos += end - first.startNanos;
      if (first.failure() == null) {
        successes++;
      } else {
        failures++;
      }
    } finally {
      store.lock.unlock();
    }
    first.completeFutures();
    for (int i = 0; i < rest.size(); i++) {
      rest.get(i).completeFutures();
    }
    store.report();
    if (first.failure() != null) {
      logFailedRefreshes(Stream.concat(Stream.of(first), rest.stream()), first.failure());
    }
  }

  @GuardedBy("store.lock")
  private void storeAndEnd(Claim<K, V> load, long now) {
    storeIfRegistered(load, now);
    load.end();
  }

  /**
   * Stores the result of a load that is still registered. An exception fails the load instead of
   * being thrown.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // the stage only stores
  @GuardedBy("store.lock")
  private void storeIfRegistered(Claim<K, V> load, long now) {
    try {
      Claim<K, V> owner = load.kind == Kind.REFRESH ? claims.ownerOf(load.key, load.hash) : null;
      if (load.failure() != null) {
        claims.remove(load);
        reportDiscarded(load);
      } else if (owner != null) {
        // A remapping function is running for this key. Try again when it has ended: if it has
        // written the key, the refreshed value is outdated and will be dropped.
        owner.futureFor(new CompletableFuture<>()).thenRun(() -> storeLater(load, now));
      } else if (!claims.remove(load)) {
        reportDiscarded(load);
      } else {
        storeUnlessRevived(load, now);
      }
    } catch (RuntimeException | Error e) { // thrown by a key's equals, or for lack of memory
      claims.remove(load);
      load.fail(e);
    }
  }

  /**
   * Reports a loaded value that is not stored. Skips an object that has been in the cache, because
   * its own removal reports it.
   */
  @GuardedBy("store.lock")
  private void reportDiscarded(Claim<K, V> load) {
    if (load.hasLoadedNewValue()) {
      store.discard(load.key, load.hash, Objects.requireNonNull(load.loaded), load.discardCause);
    }
  }

  /**
   * Stores the result, unless the loader returned the old value and that value has since been
   * evicted or has expired. A listener may already have closed such a value.
   */
  @GuardedBy("store.lock")
  private void storeUnlessRevived(Claim<K, V> load, long now) {
    if (!load.hasKeptOldValue() || store.findLive(load.key, load.hash, now) != null) {
      store.write(load.key, load.hash, load.result(), now);
    }
  }

  /** Runs in the thread of the function that owned the key, which then notifies the listeners. */
  private void storeLater(Claim<K, V> refresh, long loadedAt) {
    long now = store.lockAt(loadedAt);
    try {
      storeIfRegistered(refresh, now);
    } finally {
      store.lock.unlock();
    }
  }

  /** The callers of a refresh have the old value, so only the log can show its failure. */
  private void logFailedRefreshes(Stream<Claim<K, V>> batch, Throwable failure) {
    if (batch.anyMatch(load -> load.kind == Kind.REFRESH)) {
      LOG.warn("cache={}, a refresh failed; keeping the old value", name, failure);
    }
  }

  /** Returns the value of a key that has no fresh one, and counts the request. */
  public @Nullable V get(K key, int hash, CacheLoader<? super K, V> loader) {
    store.removeIfExpired(key, hash);
    Ticket<K, V> ticket = recordHitOrMiss(claim(key, hash));
    while (ticket.other() != null) {
      if (await(ticket.other())) {
        return ticket.other().outcome();
      }
      ticket = claim(key, hash);
    }
    if (ticket.present() != null) {
      if (ticket.own() != null) {
        submitRefresh(ticket.own(), loader);
      }
      return ticket.present();
    }
    Claim<K, V> load = Objects.requireNonNull(ticket.own());
    run(load, loader);
    return load.outcome();
  }

  /** Waits for another thread's claim, and returns whether this caller may share its outcome. */
  private boolean await(Claim<K, V> other) {
    try {
      other.await();
      return other.isShared();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LoadInterruptedException(e);
    }
  }

  /** Runs a blocking loader in the calling thread. */
  private void run(Claim<K, V> load, CacheLoader<? super K, V> loader) {
    V oldValue = load.oldValue;
    try {
      succeed(load, oldValue == null ? loader.load(load.key) : loader.reload(load.key, oldValue));
    } catch (Throwable e) {
      load.failInThread(e);
    }
    complete(load, List.of());
  }

  /** Returns the values of several keys, in their order. */
  public Map<K, V> getAll(Collection<? extends K> keys, BulkLoader<? super K, ? extends V> loader) {
    List<K> missing = new ArrayList<>();
    Map<K, V> found = serveFresh(keys, missing);
    if (!missing.isEmpty()) {
      Map<K, Ticket<K, V>> open = claimAll(missing);
      open.values().forEach(this::recordHitOrMiss);
      while (!open.isEmpty()) {
        open = claimAll(serve(open, loader, found));
      }
      missing.forEach(key -> found.remove(key, null));
    }
    return found;
  }

  /**
   * Serves the keys that have a fresh value, and counts those hits. All entries are found first, so
   * that one reading of the clock follows all of them.
   *
   * @param missing receives the other keys
   * @return all distinct keys in their order. The missing ones hold their places with null
   */
  @SuppressWarnings("unchecked") // The map holds entries at first, and then their values.
  Map<K, V> serveFresh(Collection<? extends K> keys, List<K> missing) {
    Map<K, @Nullable Object> found = new LinkedHashMap<>((int) (keys.size() / 0.75f) + 1);
    for (K key : keys) {
      found.put(key, reader.find(Objects.requireNonNull(key, "key"), reader.hash(key)));
    }
    long now = reader.now();
    for (Map.Entry<K, @Nullable Object> place : found.entrySet()) {
      Entry<K, V> entry = (Entry<K, V>) place.getValue();
      V value = entry == null ? null : reader.useIfFresh(entry, now);
      place.setValue(value);
      if (value == null) {
        missing.add(place.getKey());
      }
    }
    requests.addHits(found.size() - missing.size());
    return (Map<K, V>) found;
  }

  /**
   * Runs this caller's loads, waits for the other claims, and returns the keys that have to be
   * claimed again.
   */
  private List<K> serve(
      Map<K, Ticket<K, V>> tickets, BulkLoader<? super K, ? extends V> loader, Map<K, V> found) {
    List<Claim<K, V>> own = ownClaims(tickets.values());
    List<Claim<K, V>> loads = own.stream().filter(load -> load.kind == Kind.LOAD).toList();
    List<Claim<K, V>> refreshes = own.stream().filter(load -> load.kind == Kind.REFRESH).toList();
    if (!refreshes.isEmpty()) {
      submit(refreshes, () -> runAll(refreshes, loader));
    }
    // Run our own loads before waiting, because the threads that we wait for may need them.
    if (!loads.isEmpty()) {
      runAll(loads, loader);
      loads.get(0).throwIfFailed(keysOf(loads));
    }
    List<K> unserved = new ArrayList<>();
    tickets.forEach((key, ticket) -> {
      if (ticket.present() != null) {
        found.put(key, ticket.present());
      } else if (ticket.own() != null) {
        putUnlessNull(found, key, ticket.own().outcome());
      } else if (await(Objects.requireNonNull(ticket.other()))) {
        putUnlessNull(found, key, ticket.other().outcome());
      } else {
        unserved.add(key);
      }
    });
    return unserved;
  }

  /** Runs a blocking bulk loader in the calling thread. */
  private void runAll(List<Claim<K, V>> batch, BulkLoader<? super K, ? extends V> loader) {
    try {
      succeedAll(batch, load(loader, keySetOf(batch)));
    } catch (Throwable e) {
      batch.forEach(load -> load.failInThread(e));
    }
    complete(batch);
  }

  private static <K, V> Map<K, V> load(BulkLoader<K, V> loader, Set<? extends K> keys)
      throws Exception {
    return loader.loadAll(Collections.unmodifiableSet(keys));
  }

  /** Returns a ticket for each of several distinct keys, in their order. */
  Map<K, Ticket<K, V>> claimAll(List<K> distinct) {
    // Listeners run before any key is claimed, because they may request the keys of this batch.
    for (K key : distinct) {
      store.removeIfExpired(key, reader.hash(key));
    }
    Map<K, Ticket<K, V>> tickets = new LinkedHashMap<>();
    try {
      for (K key : distinct) {
        int hash = reader.hash(key);
        V value = reader.useIfFresh(key, hash);
        tickets.put(key, value == null ? claim(key, hash) : new Ticket.Hit<>(value, null));
      }
      return tickets;
    } catch (RuntimeException | Error e) { // thrown by the ticker or by a key's own methods
      failAll(ownClaims(tickets.values()), e);
      throw e;
    }
  }

  /** Loads a key in the background, whether it is present or not. */
  public CompletableFuture<@Nullable V> refresh(K key, CacheLoader<? super K, V> loader) {
    return LoadCoordinator.<@Nullable V>abandonable(caller -> refresh(key, loader, caller));
  }

  private CompletableFuture<@Nullable V> refresh(
      K key, CacheLoader<? super K, V> loader, CompletableFuture<?> caller) {
    int hash = reader.hash(key);
    store.removeIfExpired(key, hash);
    Claim<K, V> started = null;
    CompletableFuture<Claim<K, V>> ended;
    long start = ticker.getAsLong();
    long now = store.lockAt(store.timeOf(start));
    try {
      Entry<K, V> entry = store.findLive(key, hash, now);

      Claim<K, V> load = claims.loadOf(key, hash);
      if (load == null) {
        started = register(Kind.REFRESH, key, hash, entry, start);
        load = started;
      }
      ended = load.futureFor(caller);
    } finally {
      store.lock.unlock();
    }
    if (started == null) {
      return ended.thenCompose(other ->
          other.isShared() ? ended.thenApply(Claim::outcome) : refresh(key, loader, caller));
    }
    submitRefresh(started, loader);
    return ended.thenApply(Claim::outcome);
  }

  /**
   * Starts a request, and returns a separate future of its result that the caller may cancel. The
   * request receives that future, to pass it to {@link Claim#futureFor}.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // the stage only passes the outcome on
  static <T extends @Nullable Object> CompletableFuture<T> abandonable(
      Function<CompletableFuture<?>, CompletableFuture<T>> request) {
    CompletableFuture<T> caller = new CompletableFuture<>();
    request
        .apply(caller)
        .handle((value, failure) ->
            failure == null ? caller.complete(value) : caller.completeExceptionally(failure));
    return caller;
  }

  /**
   * Runs a waiter's takeover of a load on the executor, or in this thread if the executor is full.
   */
  void takeOver(Runnable loading) {
    try {
      executor.execute(loading);
    } catch (RejectedExecutionException full) {
      loading.run();
    }
  }

  private void submitRefresh(Claim<K, V> refresh, CacheLoader<? super K, V> loader) {
    submit(List.of(refresh), () -> run(refresh, loader));
  }

  /** Submits refreshes to the executor. They are skipped if all are discarded before they start. */
  @SuppressWarnings("GuardedBy") // withLock runs the function under the lock
  private void submit(List<Claim<K, V>> refreshes, Runnable loading) {
    try {
      executor.execute(() -> {
        if (store.withLock(() -> refreshes.stream().anyMatch(this::isWanted))) {
          refreshes.get(0).startNanos = ticker.getAsLong();
          loading.run();
        }
      });
    } catch (RuntimeException | Error e) { // an Error if no thread can be created
      failAll(refreshes, e);
    }
  }

  @GuardedBy("store.lock")
  private boolean isWanted(Claim<K, V> refresh) {
    return refresh.hasFuture() || refresh.equals(claims.loadOf(refresh.key, refresh.hash));
  }

  private void failAll(List<Claim<K, V>> batch, Throwable failure) {
    if (!batch.isEmpty()) {
      batch.forEach(load -> load.fail(failure));
      complete(batch);
    }
  }

  /**
   * Records a request as a hit or a miss, according to its first ticket, and returns that ticket.
   */
  Ticket<K, V> recordHitOrMiss(Ticket<K, V> ticket) {
    if (ticket.present() == null) {
      requests.miss();
    } else {
      requests.hit();
    }
    return ticket;
  }

  /** Records the result of a loader. Runs the weigher and the expiration rules. */
  void succeed(Claim<K, V> load, @Nullable V value) {
    load.loaded = value;
    load.succeed(value == null ? null : store.prepare(load.key, value));
  }

  void succeedAll(List<Claim<K, V>> batch, @Nullable Map<?, ? extends V> values) {
    Objects.requireNonNull(values, "the loader returned null");
    // All values are recorded first, so that they are reported even if the weigher rejects one.
    batch.forEach(load -> load.loaded = values.get(load.key));
    batch.forEach(load -> succeed(load, load.loaded));
  }

  List<Claim<K, V>> ownClaims(Collection<Ticket<K, V>> tickets) {
    return tickets.stream().flatMap(ticket -> Stream.ofNullable(ticket.own())).toList();
  }

  Set<K> keySetOf(List<Claim<K, V>> batch) {
    return new LinkedHashSet<>(keysOf(batch));
  }

  private List<K> keysOf(List<Claim<K, V>> batch) {
    return batch.stream().map(load -> load.key).toList();
  }

  static <K, V> void putUnlessNull(Map<K, V> map, K key, @Nullable V value) {
    if (value != null) {
      map.put(key, value);
    }
  }

  /** Returns the statistics of the cache. */
  @SuppressWarnings("GuardedBy") // withLock runs the function under the lock
  public CacheStats stats() {
    return store.withLock(() ->
        new CacheStats(
            requests.hits(),
            requests.misses(),
            store.puts() + requests.putsInPlace(),
            successes,
            failures,
            totalNanos,
            store.evictions(),
            store.evictedWeight()));
  }
}
