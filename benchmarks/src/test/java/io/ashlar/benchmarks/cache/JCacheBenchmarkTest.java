package io.ashlar.benchmarks.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JCacheBenchmarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar-jcache", "caffeine-jcache", "cache2k-jcache"})
  void everyProviderKeepsAndVisitsAllEntries(String library) {
    JCacheBenchmark benchmark = new JCacheBenchmark();
    benchmark.library = library;
    benchmark.fill();
    try {
      assertThat(Stream.generate(benchmark::hit).limit(1_000)).doesNotContainNull();
      assertThat(benchmark.iterate())
          .isEqualTo(
              Stream.of(ZipfRequests.boxes(JCacheBenchmark.KEYS)).mapToLong(key -> key).sum());
    } finally {
      benchmark.close();
    }
  }
}
