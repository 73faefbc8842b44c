package io.ashlar.benchmarks.suites.btree;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.lang.reflect.Method;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class BTreeMapSuiteTest {
  private final Suite suite = BTreeMapSuite.suite(new Versions(Path.of("nowhere")));

  /** Red when a benchmark method or an adapter is renamed and its case is not. */
  @Test
  void namesExistingBenchmarksAndAdapters() throws ClassNotFoundException {
    assertThat(suite.cases()).hasSize(13).extracting(Case::name).doesNotHaveDuplicates();
    for (Case member : suite.cases()) {
      if (member instanceof JmhCase timed) {
        int dot = timed.benchmark().lastIndexOf('.');
        assertThat(Class.forName(timed.benchmark().substring(0, dot)).getMethods())
            .extracting(Method::getName)
            .contains(timed.benchmark().substring(dot + 1));
        assertThat(timed.contenders())
            .allSatisfy(contender ->
                assertThat(Adapters.create(contender.adapter(), Object.class)).isNotNull());
      }
    }
  }
}
