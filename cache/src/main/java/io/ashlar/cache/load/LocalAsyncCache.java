package io.ashlar.cache.load;

import io.ashlar.cache.AsyncCache;
import io.ashlar.cache.AsyncLoader;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.store.RequestCounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous view of a cache. It claims and completes loads as blocking callers do, but
 * attaches a stage wherever they would wait.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class LocalAsyncCache<K, V> implements AsyncCache<K, @Nullable V> {
  private final EntryStore<K, V> store;
  private final EntryReader<K, V> reader;
  private final LoadCoordinator<K, V> loads;
  private final RequestCounts requests;

  public LocalAsyncCache(
      EntryStore<K, V> store, LoadCoordinator<K, V> loads, RequestCounts requests) {
    this.store = store;
    this.reader = store.reader();
    this.loads = loads;
    this.requests = requests;
  }

  @Override
  public CompletableFuture<@Nullable V> get(
      K key, AsyncLoader<? super K, ? extends @Nullable V> loader) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(loader, "loader");
    int hash = reader.hash(key);
    V value = reader.useIfFresh(key, hash);
    if (value != null) {
      requests.hit();
      return CompletableFuture.completedFuture(value);
    }
    store.removeIfExpired(key, hash);
    return LoadCoordinator.<@Nullable V>abandonable(
        caller -> serve(loads.recordHitOrMiss(loads.claim(key, hash)), key, loader, caller));
  }

  @Override
  public CompletableFuture<Map<K, V>> getAll(
      Collection<? extends K> keys,
      Function<? super Set<K>, ? extends CompletionStage<? extends Map<K, @Nullable V>>> loader) {
    Objects.requireNonNull(loader, "loader");
    List<K> missing = new ArrayList<>();
    Map<K, V> found = loads.serveFresh(keys, missing);
    if (missing.isEmpty()) {
      return CompletableFuture.completedFuture(found);
    }
    Map<K, Ticket<K, V>> tickets = loads.claimAll(missing);
    tickets.values().forEach(loads::recordHitOrMiss);
    List<Claim<K, V>> batch = loads.ownClaims(tickets.values());
    if (!batch.isEmpty()) {
      start(
          batch,
          () -> loader.apply(Collections.unmodifiableSet(loads.keySetOf(batch))),
          loaded -> loads.succeedAll(batch, loaded));
    }
    // A key is loaded alone if another caller's result cannot be shared.
    AsyncLoader<K, @Nullable V> alone =
        key -> loader.apply(Set.of(key)).thenApply(loaded -> loaded.get(key));
    return LoadCoordinator.abandonable(caller -> joinOrTakeOverAll(tickets, found, alone, caller));
  }

  private CompletableFuture<Map<K, V>> joinOrTakeOverAll(
      Map<K, Ticket<K, V>> tickets,
      Map<K, V> found,
      AsyncLoader<K, @Nullable V> loader,
      CompletableFuture<?> caller) {
    Map<K, CompletableFuture<@Nullable V>> values = new LinkedHashMap<>();
    tickets.forEach((key, ticket) -> values.put(key, joinOrTakeOver(ticket, key, loader, caller)));
    return CompletableFuture.allOf(values.values().toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> {
          values.forEach((key, value) -> found.compute(key, (same, none) -> value.resultNow()));
          return found;
        });
  }

  private CompletableFuture<@Nullable V> serve(
      Ticket<K, V> ticket,
      K key,
      AsyncLoader<? super K, ? extends @Nullable V> loader,
      CompletableFuture<?> caller) {
    Claim<K, V> own = ticket.own();
    if (own != null) {
      start(List.of(own), () -> loader.load(key), loaded -> loads.succeed(own, loaded));
    }
    return joinOrTakeOver(ticket, key, loader, caller);
  }

  /**
   * Returns the value that a ticket leads to. If another caller's load is aborted, this caller
   * takes it over on the executor. The thread that ends such a load still carries the other
   * caller's expired deadline or cancellation, which would abort the new load too.
   */
  private CompletableFuture<@Nullable V> joinOrTakeOver(
      Ticket<K, V> ticket,
      K key,
      AsyncLoader<? super K, ? extends @Nullable V> loader,
      CompletableFuture<?> caller) {
    if (ticket.present() != null) {
      return CompletableFuture.completedFuture(ticket.present());
    }
    Claim<K, V> claim =
        ticket.own() != null ? ticket.own() : Objects.requireNonNull(ticket.other());
    CompletableFuture<Claim<K, V>> ended = store.withLock(() -> claim.futureFor(caller));
    Executor retryExecutor = claim.kind == Claim.Kind.UPDATE ? Runnable::run : loads::takeOver;
    return ended.thenCompose(same ->
        ticket.own() != null || claim.isShared()
            ? ended.thenApply(Claim::outcome)
            : ended.thenComposeAsync(
                unshared -> serve(loads.claim(key, claim.hash), key, loader, caller),
                retryExecutor));
  }

  /** Calls a loader, and completes its loads when its stage completes. Throws nothing. */
  private <T extends @Nullable Object> void start(
      List<Claim<K, V>> batch, Callable<CompletionStage<? extends T>> loader, Consumer<T> record) {
    CompletionStage<? extends T> stage;
    try {
      stage = Objects.requireNonNull(loader.call(), "the loader returned null");
    } catch (Throwable e) {
      stage = CompletableFuture.failedFuture(e);
    }
    batch.forEach(load -> load.runner = null); // this thread is free to wait for them now
    stage
        .thenAccept(record)
        .whenComplete((recorded, failure) -> {
          if (failure != null) {
            batch.forEach(load -> load.failInStage(failure));
          }
          loads.complete(batch);
        });
  }
}
