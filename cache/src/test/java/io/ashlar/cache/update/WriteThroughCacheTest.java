package io.ashlar.cache.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.LocalCache;
import io.ashlar.cache.task.KeyLocks;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests write-through and read-through. */
@Tag("jdk")
class WriteThroughCacheTest {
  private final RecordingStore store = new RecordingStore();
  private final LocalCache<String, Integer> cache = Cache.builder().maximumSize(10).build();
  private final WriteThroughCache<String, Integer> values =
      WriteThroughCache.of(cache, store::load, store::write);

  @Test
  void readsThroughTheCache() {
    store.values.put("a", 1);

    assertThat(values.get("a")).isEqualTo(1);
    store.values.put("a", 2);
    assertThat(values.get("a")).as("asked once").isEqualTo(1);
    values.invalidate("a");

    assertThat(values.get("a")).isEqualTo(2);
    assertThat(values.get("b")).isNull();
    store.down = true;
    assertThatThrownBy(() -> values.get("c")).isInstanceOf(CacheLoadException.class);
  }

  @Test
  void writesTheStoreAndThenTheCache() {
    values.put("a", 1);

    assertThat(store.calls).containsExactly("a=1");
    assertThat(values.get("a")).isEqualTo(1);
    assertThat(store.loads).isZero();
    values.delete("a");
    assertThat(store.calls).containsExactly("a=1", "a=-");
    assertThat(values.get("a")).isNull();
  }

  /**
   * It is unknown which value the store has. Red when {@code write} keeps the key after a failure.
   */
  @Test
  void invalidatesAKeyWhoseWriteFailed() {
    values.put("a", 1);
    store.down = true;

    assertThatThrownBy(() -> values.put("a", 2))
        .isInstanceOf(StoreWriteException.class)
        .hasMessage("key=a, write failed: java.io.IOException: down")
        .extracting(e -> ((StoreWriteException) e).key())
        .isEqualTo("a");

    assertThat(cache.getIfPresent("a")).isNull();
    store.down = false;
    assertThat(values.get("a")).isEqualTo(1);
  }

  @Test
  void invalidateRemovesTheCachedValue() {
    values.put("a", 1);
    store.values.put("a", 5);
    values.invalidate("a");

    assertThat(values.get("a")).isEqualTo(5);
  }

  /** Red when the caller is told that the store, which has the value, has failed. */
  @Test
  void weigherFailureIsNotReportedAsAStoreFailure() {
    LocalCache<String, Integer> picky =
        Cache.builder().maximumWeight(10).weigher((String key, Integer value) -> value).build();
    WriteThroughCache<String, Integer> weighted =
        WriteThroughCache.of(picky, store::load, store::write);

    assertThatThrownBy(() -> weighted.put("a", -1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("weight=-1, must be >= 0");

    assertThat(store.values).containsEntry("a", -1);
    assertThat(picky.getIfPresent("a")).isNull();
  }

  @Test
  void leavesTheInterruptFlagSet() {
    WriteThroughCache<String, Integer> interrupted =
        WriteThroughCache.of(
            cache,
            store::load,
            changes -> {
              throw new InterruptedException("enough");
            });

    assertThatThrownBy(() -> interrupted.put("a", 1)).isInstanceOf(StoreWriteException.class);

    assertThat(Thread.interrupted()).isTrue();
  }

  /** Red when {@code write} does without the key's lock: the first writer's put comes last. */
  @Test
  void keepsTheValueThatTheStoreGotLast() throws Exception {
    CountDownLatch inStore = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    WriteThroughCache<String, Integer> slow =
        WriteThroughCache.of(
            cache,
            store::load,
            changes -> {
              store.write(changes);
              if (changes.equals(List.of(Change.put("a", 1)))) {
                inStore.countDown();
                assertThat(release.await(20, TimeUnit.SECONDS)).isTrue();
              }
            });
    FutureTask<Void> first = new FutureTask<>(() -> slow.put("a", 1), null);
    FutureTask<Void> second = new FutureTask<>(() -> slow.put("a", 2), null);
    new Thread(first, "first").start();
    assertThat(inStore.await(20, TimeUnit.SECONDS)).isTrue();
    Thread secondThread = new Thread(second, "second");
    secondThread.start();
    Awaitility.await().until(() -> secondThread.getState() == Thread.State.TIMED_WAITING);

    slow.put("b", 3); // another key does not wait
    release.countDown();
    first.get(20, TimeUnit.SECONDS);
    second.get(20, TimeUnit.SECONDS);

    assertThat(store.calls).containsExactly("a=1", "b=3", "a=2");
    assertThat(slow.get("a")).isEqualTo(2);
  }

  @Test
  void keepsNoUnusedLock() {
    KeyLocks<String> locks = new KeyLocks<>();

    locks.acquire("a");
    locks.acquire("a");
    locks.acquire("b");
    assertThat(locks.size()).isEqualTo(2);
    locks.release("a");
    assertThat(locks.size()).isEqualTo(2);
    locks.release("a");
    locks.release("b");

    assertThat(locks.size()).isZero();
  }
}
