package io.ashlar.benchmarks.suites.spring;

import io.ashlar.spring.Guarded;
import java.util.List;

/** Ashlar's starter. */
public final class AshlarStarter {
  private AshlarStarter() {}

  /** The cache manager. */
  public static final class Caching extends SpringSubject {
    @Override
    Class<? extends Lookup> bean() {
      return Cached.class;
    }

    @Override
    List<String> properties() {
      return List.of(
          "ashlar.cache.defaults.maximum-size=10000",
          "ashlar.cache.defaults.expire-after-write=10m");
    }
  }

  /** A retry around a breaker, with default options. */
  public static final class Guarding extends SpringSubject {
    /** The bean. */
    public static class Stock extends Lookup {
      @Override
      @Guarded("stock")
      public String find(Integer key) {
        return work(key);
      }
    }

    @Override
    Class<? extends Lookup> bean() {
      return Stock.class;
    }

    @Override
    List<String> properties() {
      return List.of(
          "ashlar.guards.stock.breaker.enabled=true",
          "ashlar.guards.stock.retry.initial-backoff=1ms");
    }
  }
}
