package io.ashlar.benchmarks.suites.cache;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoader;
import io.ashlar.cache.CoarseTicker;
import io.ashlar.cache.LocalCache;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Our cache in each of the measured settings. */
public final class AshlarCaches {
  private static final Duration LONG = Duration.ofHours(1);
  private static final Duration TICK = Duration.ofMillis(1);

  private AshlarCaches() {}

  /** The default settings. */
  public static final class Plain extends Form {
    @Override
    CacheBuilder<Object, Object> settings(int capacity) {
      return Cache.builder().maximumSize(capacity);
    }
  }

  /** Entries expire after their last access. */
  public static final class AfterAccess extends Form {
    @Override
    CacheBuilder<Object, Object> settings(int capacity) {
      return Cache.builder().maximumSize(capacity).expireAfterAccess(LONG);
    }
  }

  /** Entries expire after their last access, with a clock that is updated every millisecond. */
  public static final class AfterAccessCoarse extends Form {
    @Override
    CacheBuilder<Object, Object> settings(int capacity) {
      return Cache.builder()
          .maximumSize(capacity)
          .expireAfterAccess(LONG)
          .ticker(CoarseTicker.every(TICK, CoarseClock.scheduler()));
    }
  }

  /** Entries expire after their last write. */
  public static final class AfterWrite extends Form {
    @Override
    CacheBuilder<Object, Object> settings(int capacity) {
      return Cache.builder().maximumSize(capacity).expireAfterWrite(LONG);
    }
  }

  /** Each entry has its own time to live. */
  public static final class PerEntry extends Form {
    @Override
    CacheBuilder<Object, Object> settings(int capacity) {
      return Cache.builder().maximumSize(capacity).timeToLive((key, value) -> LONG);
    }
  }

  /** Entries have weights. */
  public static final class Weighed extends Form {
    @Override
    CacheBuilder<Object, Object> settings(int capacity) {
      return Cache.builder().maximumWeight(capacity).weigher((key, value) -> 1);
    }
  }

  /** The code that all settings share. A fork loads only one of them. */
  abstract static class Form implements CacheSubject {
    private LocalCache<Long, Long> cache = Cache.builder().maximumSize(0).build();
    private CacheLoader<Long, Long> loader = key -> key;

    abstract CacheBuilder<Object, Object> settings(int capacity);

    @Override
    public final void open(int capacity, Function<Long, Long> loader) {
      this.loader = loader::apply;
      cache = settings(capacity).build();
    }

    @Override
    public final @Nullable Long get(Long key) {
      return cache.getIfPresent(key);
    }

    @Override
    public final Long getOrLoad(Long key) {
      return cache.get(key, loader);
    }

    @Override
    public final void put(Long key, Long value) {
      cache.put(key, value);
    }

    @Override
    public final Object cache() {
      return cache;
    }
  }
}
