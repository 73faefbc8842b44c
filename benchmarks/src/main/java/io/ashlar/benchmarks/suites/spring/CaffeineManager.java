package io.ashlar.benchmarks.suites.spring;

import java.util.List;

/** The cache manager that Spring Boot configures for Caffeine. Unlike ours, it counts no hits. */
public final class CaffeineManager extends SpringSubject {
  @Override
  Class<? extends Lookup> bean() {
    return Cached.class;
  }

  @Override
  List<String> properties() {
    return List.of(
        "spring.cache.type=caffeine",
        "spring.cache.caffeine.spec=maximumSize=10000,expireAfterWrite=10m");
  }
}
