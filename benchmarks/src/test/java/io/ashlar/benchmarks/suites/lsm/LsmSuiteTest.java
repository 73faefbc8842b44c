package io.ashlar.benchmarks.suites.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.lang.reflect.Method;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LsmSuiteTest {
  private final Suite suite = LsmSuite.suite(new Versions(Path.of("nowhere")));

  /** Red when a benchmark method or an adapter is renamed and its case is not. */
  @Test
  void namesExistingBenchmarksAndAdapters() throws ClassNotFoundException {
    assertThat(suite.cases()).hasSizeGreaterThan(12).extracting(Case::name).doesNotHaveDuplicates();
    for (Case member : suite.cases()) {
      if (member instanceof JmhCase timed) {
        int dot = timed.benchmark().lastIndexOf('.');
        assertThat(Class.forName(timed.benchmark().substring(0, dot)).getMethods())
            .extracting(Method::getName)
            .contains(timed.benchmark().substring(dot + 1));
        for (Contender contender : timed.contenders()) {
          // Not initialized: RocksDB's native library is not there for every system.
          Class<?> adapter = Class.forName(contender.adapter(), false, getClass().getClassLoader());
          assertThat(StoreSubject.class).isAssignableFrom(adapter);
        }
      }
    }
  }

  /** Red when the case fails on such a machine instead of leaving out the peer. */
  @Test
  void leavesOutLmdbWhereItHasNoNativeLibrary() {
    assertThat(LsmSuite.missingForLmdb("amd64")).isEmpty();
    assertThat(LsmSuite.missingForLmdb("riscv64"))
        .hasValue("LMDB for Java has no native library for riscv64");
  }
}
