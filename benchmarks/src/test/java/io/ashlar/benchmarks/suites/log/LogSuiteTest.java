package io.ashlar.benchmarks.suites.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogSuiteTest {
  private final Suite suite = LogSuite.suite(new Versions(Path.of("nowhere")));

  /** Red when a benchmark method or an adapter is renamed and its case is not. */
  @Test
  void namesExistingBenchmarksAndAdapters() {
    assertThat(suite.cases()).hasSize(4);
    for (Case member : suite.cases()) {
      List<Contender> contenders;
      if (member instanceof JmhCase timed) {
        assertThat(LogBenchmark.class.getMethods())
            .extracting(Method::getName)
            .contains(timed.benchmark().substring(LogBenchmark.class.getName().length() + 1));
        contenders = timed.contenders();
      } else {
        contenders = ((CountCase) member).contenders();
      }
      for (Contender contender : contenders) {
        assertThat(LogSubject.named(contender.adapter())).isNotNull();
      }
    }
  }
}
