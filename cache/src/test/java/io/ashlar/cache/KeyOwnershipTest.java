package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What other threads see while a remapping function owns its key. */
@Tag("jdk")
class KeyOwnershipTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<String> evicted = new CopyOnWriteArrayList<>();
  private final Cache<String, Integer> cache =
      Cache.builder()
          .maximumSize(1)
          .expireAfterWrite(Duration.ofNanos(10))
          .ticker(nanos::get)
          .evictionListener(
              (String key, Integer value, RemovalCause cause) -> evicted.add(key + "=" + value))
          .build();
  private final ConcurrentMap<String, Integer> map = cache.asMap();

  /** Increments "k" from 100, while another thread runs an operation that has to wait for it. */
  private <T> T duringAnIncrement(Callable<T> operation) {
    map.put("k", 100);
    List<Background<T>> others = new ArrayList<>();
    map.compute(
        "k",
        (key, value) -> {
          others.add(Background.run(operation).awaitBlockedIn("awaitUninterruptibly"));
          return value + 1;
        });
    assertThat(others).as("calls of the function").hasSize(1);
    return others.get(0).result();
  }

  @Test
  void conditionalRemovalDoesNotWaitForALoadThatHasJustBegun() {
    Cache<Object, List<Integer>> values = Cache.builder().maximumSize(10).build();
    Queue<Runnable> onHash = new ArrayDeque<>();
    Object key =
        new Object() {
          @Override
          public int hashCode() {
            Optional.ofNullable(onHash.poll()).ifPresent(Runnable::run);
            return 1;
          }
        };
    values.put(key, List.of(1));
    // The removal must call equals, so it hashes its key twice: to see that it is present, and to
    // own it.
    onHash.add(() -> {});
    onHash.add(() -> {
      values.invalidate(key);
      values.async().get(key, same -> new CompletableFuture<>());
    });

    assertThat(Caller.start(() -> values.asMap().remove(key, List.of(1))).join()).isFalse();
    assertThat(onHash).isEmpty();
  }

  @Test
  void writersWaitAndSeeTheResult() {
    assertThat(duringAnIncrement(() -> map.remove("k"))).isEqualTo(101);
    assertThat(duringAnIncrement(() -> map.put("k", 0))).isEqualTo(101);
    assertThat(duringAnIncrement(() -> map.replace("k", 100, 0))).isFalse();
  }

  @Test
  void invalidationsWaitAndRemoveTheResult() {
    List<Runnable> invalidations =
        List.of(
            cache::invalidateAll, () -> cache.invalidateIf("k"::equals), () -> cache.setMaximum(0));

    for (Runnable invalidation : invalidations) {
      duringAnIncrement(Executors.callable(invalidation));
      assertThat(map).isEmpty();
    }
  }

  @Test
  void interruptedThreadMergesAndStaysInterrupted() {
    String outcome =
        duringAnIncrement(() -> {
          Thread.currentThread().interrupt();
          return map.merge("k", 1, Integer::sum) + " " + Thread.interrupted();
        });

    assertThat(outcome).isEqualTo("102 true");
  }

  /** A listener that saves evicted counters would otherwise save the 100 twice. */
  @Test
  void evictionAndExpirationPassOverTheEntryAndItsReaderWaits() {
    Integer read =
        duringAnIncrement(() -> {
          nanos.addAndGet(10);
          cache.put("other", 1);
          assertThat(cache.size()).isOne();
          return map.get("k");
        });

    assertThat(read).isEqualTo(101);
    assertThat(evicted).containsExactly("other=1");
  }

  @Test
  void functionWaitsForALoadAndSeesItsValue() {
    CompletableFuture<Integer> load = new CompletableFuture<>();
    CompletableFuture<Integer> loaded = cache.async().get("k", key -> load);
    Background<Integer> merging =
        Background.run(() -> map.merge("k", 1, Integer::sum))
            .awaitBlockedIn("awaitUninterruptibly");

    load.complete(100);

    assertThat(loaded).isCompletedWithValue(100);
    assertThat(merging.result()).isEqualTo(101);
  }

  @Test
  void asynchronousMissGetsTheResultWithoutBlocking() {
    List<CompletableFuture<Integer>> requests = new ArrayList<>();

    map.computeIfAbsent(
        "k",
        key -> {
          requests.add(cache.async().get(key, same -> new CompletableFuture<>()));
          return 1;
        });

    assertThat(requests.get(0)).isCompletedWithValue(1);
  }
}
