package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.ConcurrentNavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import junit.framework.TestFailure;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Guava's tests of what any concurrent sorted map, and every view of it, must do. */
@Tag("ci")
class ConcurrentMapGuavaSuiteTest {

  @ParameterizedTest(name = "order {0}")
  @ValueSource(ints = {3, 4, 5, 64})
  void behavesAsAnyConcurrentNavigableMap(int order) {
    TestSuite suite =
        ConcurrentNavigableMapTestSuiteBuilder.using(
                new TestStringSortedMapGenerator() {
                  @Override
                  protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                    ConcurrentBPlusTreeMap<String, String> map =
                        new ConcurrentBPlusTreeMap<>(null, order, order - 1);
                    for (Map.Entry<String, String> entry : entries) {
                      map.put(entry.getKey(), entry.getValue());
                    }
                    return map;
                  }
                })
            .named("order " + order)
            .withFeatures(
                CollectionSize.ANY,
                MapFeature.GENERAL_PURPOSE,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                CollectionFeature.KNOWN_ORDER)
            .createTestSuite();
    TestResult result = new TestResult();

    suite.run(result);

    assertThat(result.runCount()).isGreaterThan(5_000);
    assertThat(Collections.list(result.failures()))
        .extracting(TestFailure::toString)
        .as("of %d tests", result.runCount())
        .isEmpty();
    assertThat(Collections.list(result.errors()))
        .extracting(TestFailure::trace)
        .as("of %d tests", result.runCount())
        .isEmpty();
  }
}
