package io.ashlar.benchmarks.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.benchmarks.jmh.JmhCase;
import io.ashlar.benchmarks.jmh.Versions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SpringSuiteTest {
  @Test
  void namesExistingAdapters() {
    assertThat(SpringSuite.suite(new Versions(Path.of("nowhere"))).cases())
        .flatMap(member -> ((JmhCase) member).contenders())
        .hasSize(4)
        .allSatisfy(contender ->
            assertThat(SpringSubject.named(contender.adapter()).properties()).isNotEmpty());
  }
}
