package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.AsyncCache;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.Caller;
import io.ashlar.cache.generated.HeldBatch.Load;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request for some keys, with the values and the loads that the model expects it to get. */
final class PendingRequest {
  /** The methods that request keys. */
  enum Method {
    GET,
    GET_ALL,
    ASYNC_GET,
    ASYNC_GET_ALL,
    REFRESH
  }

  final Method method;
  final List<Integer> keys;
  final Map<Integer, Integer> present = new HashMap<>();

  /** The loads of the other keys, in the order of the keys. */
  final List<Load> awaited = new ArrayList<>();

  /** What this request loads itself. An asynchronous request includes its refreshes. */
  volatile HeldBatch own = new HeldBatch();

  /** What this request submits to the executor. */
  final HeldBatch refreshes = new HeldBatch();

  volatile @Nullable Integer reloadedValue;
  private Caller<CompletableFuture<Map<Integer, Integer>>> caller;

  PendingRequest(Method method, List<Integer> keys) {
    this.method = method;
    this.keys = keys;
  }

  boolean isBlocking() {
    return method == Method.GET || method == Method.GET_ALL;
  }

  boolean usesExecutor() {
    return isBlocking() || method == Method.REFRESH;
  }

  void start(Cache<Integer, Integer> cache) {
    int key = keys.get(0);
    AsyncCache<Integer, Integer> async = cache.async();
    caller =
        Caller.start(() ->
            switch (method) {
              case GET -> CompletableFuture.completedFuture(mapOf(cache.get(key, loader())));
              case GET_ALL -> CompletableFuture.completedFuture(cache.getAll(keys, this::loadAll));
              case ASYNC_GET -> async.get(key, this::loadAsync).thenApply(this::mapOf);
              case ASYNC_GET_ALL -> async.getAll(keys, missing -> own.loadAsync(missing));
              case REFRESH -> cache.refresh(key).thenApply(this::mapOf);
            });
  }

  CacheLoader<Integer, Integer> loader() {
    return new CacheLoader<>() {
      @Override
      public Integer load(Integer key) throws Exception {
        return loadAll(Set.of(key)).get(key);
      }

      @Override
      public Integer reload(Integer key, Integer oldValue) throws Exception {
        reloadedValue = oldValue;
        return load(key);
      }
    };
  }

  private Map<Integer, Integer> loadAll(Set<?> missing) throws Exception {
    return (refreshes.keys().equals(missing) ? refreshes : own).loadBlocking(missing);
  }

  private CompletableFuture<Integer> loadAsync(Integer key) {
    return own.loadAsync(Set.of(key)).thenApply(loaded -> loaded.get(key));
  }

  private Map<Integer, Integer> mapOf(@Nullable Integer value) {
    return value == null ? Map.of() : Map.of(keys.get(0), value);
  }

  private CompletableFuture<Map<Integer, Integer>> result() {
    return caller.result().thenCompose(future -> future);
  }

  /** Returns whether a blocking request has finished its own loads, and waits for another's. */
  boolean isWaitingForOthers() {
    return isBlocking() && own.loads.stream().allMatch(load -> load.hasEnded);
  }

  void interrupt() {
    caller.thread().interrupt();
  }

  /** Asserts that the request has the outcome of its loads, and returns whether it has ended. */
  boolean verify() {
    // A blocking request runs its own loads first, and ends at the first failure that it sees.
    List<Load> inOrder = new ArrayList<>(isBlocking() ? own.loads : List.of());
    inOrder.addAll(awaited);
    Map<Integer, Integer> expected = new HashMap<>(present);
    boolean hasFailed = false;
    for (Load load : inOrder) {
      if (!load.hasEnded && !(hasFailed && isBlocking())) {
        assertThat(result()).as("%s", this).isNotDone();
        return false;
      }
      hasFailed |= load.hasFailed;
      expected.compute(load.key, (key, none) -> load.value);
    }
    if (hasFailed) {
      assertFails(
          inOrder.stream()
              .filter(load -> load.hasFailed)
              .map(load -> load.batch.failureForCallers())
              .toArray(Class<?>[]::new));
    } else {
      awaitResult();
      assertThat(result()).as("%s", this).isCompletedWithValue(expected);
    }
    return true;
  }

  void assertFails(Class<?>... types) {
    awaitResult();
    assertThatThrownBy(result()::join).as("%s", this).cause().isInstanceOfAny(types);
  }

  private void awaitResult() {
    Caller.await(this + " ends", result()::isDone);
  }

  @Override
  public String toString() {
    return method + " " + keys;
  }
}
