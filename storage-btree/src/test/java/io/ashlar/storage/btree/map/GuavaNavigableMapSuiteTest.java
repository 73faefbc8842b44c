package io.ashlar.storage.btree.map;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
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

/** Guava's tests of what any sorted map must do: the map, and each view of each view. */
@Tag("long")
class GuavaNavigableMapSuiteTest {

  @Tag("soak")
  @ParameterizedTest(name = "order {0}")
  @ValueSource(ints = {4, 5, 64})
  void behavesAsAnyNavigableMapWithLargerNodes(int order) {
    behavesAsAnyNavigableMap(order);
  }

  @ParameterizedTest(name = "order {0}")
  @ValueSource(ints = 3)
  void behavesAsAnyNavigableMap(int order) {
    TestSuite suite =
        NavigableMapTestSuiteBuilder.using(
                new TestStringSortedMapGenerator() {
                  @Override
                  protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                    BPlusTreeMap<String, String> map =
                        BPlusTreeMap.builder().order(order).leafCapacity(order - 1).build();
                    for (Map.Entry<String, String> entry : entries) {
                      map.put(entry.getKey(), entry.getValue());
                    }
                    return map;
                  }
                })
            .named("order " + order)
            .withFeatures(
                CollectionSize.ANY,
                CollectionFeature.KNOWN_ORDER,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                MapFeature.GENERAL_PURPOSE,
                MapFeature.ALLOWS_NULL_VALUES,
                MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION)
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
