package io.ashlar.benchmarks.suites.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Role;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PolicySuiteTest {
  private final Suite suite = PolicySuite.suite(new Versions(Path.of("nowhere")));

  @Test
  void measuresEveryPolicyAsAModeOfOurs() {
    assertThat(suite.cases())
        .extracting(Case::name)
        .containsExactly(
            "read-put-on-miss",
            "read-put-on-miss-2-threads",
            "read-put-on-miss-16-threads",
            "footprint");
    assertThat(suite.cases())
        .allSatisfy(member ->
            assertThat(member.subjects())
                .hasSize(8)
                .filteredOn(subject -> subject.role() == Role.MODE)
                .hasSize(7));
    assertThat(suite.isQuick()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        PolicyCaches.OfLru.class,
        PolicyCaches.OfLfu.class,
        PolicyCaches.OfTwoQueue.class,
        PolicyCaches.OfArc.class,
        PolicyCaches.OfSieve.class,
        PolicyCaches.OfS3Fifo.class,
        PolicyCaches.OfWTinyLfu.class
      })
  void everyPolicyMakesACache(Class<?> adapter) {
    new CacheConformance().check(adapter.getName());
  }
}
