package io.ashlar.benchmarks.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Jsr107BenchmarkTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar-jcache", "caffeine-jcache", "cache2k-jcache"})
  void everyProviderKeepsAndVisitsAllEntries(String library) {
    Jsr107Benchmark benchmark = new Jsr107Benchmark();
    benchmark.library = library;
    benchmark.fill();
    Jsr107Benchmark.Requests requests = new Jsr107Benchmark.Requests();
    requests.keys = new ZipfRequests(Jsr107Benchmark.KEYS, 0);
    try {
      benchmark.put(requests);
      assertThat(Stream.generate(() -> benchmark.hit(requests)).limit(1_000)).doesNotContainNull();
      assertThat(Stream.generate(() -> benchmark.invoke(requests)).limit(1_000))
          .doesNotContainNull();
      assertThat(benchmark.iterate())
          .isEqualTo(
              Stream.of(ZipfRequests.boxes(Jsr107Benchmark.KEYS)).mapToLong(key -> key).sum());
    } finally {
      benchmark.close();
    }
  }
}
