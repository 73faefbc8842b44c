package io.ashlar.benchmarks.suites.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpringSuiteTest {
  @Test
  void namesExistingAdapters() {
    assertThat(SpringSuite.suite(new Versions(Path.of("nowhere"))).cases())
        .flatMap(member -> ((JmhCase) member).contenders())
        .hasSize(4)
        .allSatisfy(contender ->
            assertThat(SpringSubject.named(contender.adapter()).properties()).isNotEmpty());
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        AshlarStarter.Caching.class,
        AshlarStarter.Guarding.class,
        CaffeineManager.class,
        Resilience4jAnnotations.class
      })
  void allBeansDoTheSameWork(Class<?> adapter) throws ReflectiveOperationException {
    SpringSubject.Lookup bean =
        SpringSubject.named(adapter.getName()).bean().getDeclaredConstructor().newInstance();

    assertThat(bean.find(1)).isEqualTo("found");
    assertThatIllegalStateException().isThrownBy(() -> bean.find(-1));
    assertThat(bean.calls()).isEqualTo(2);
  }
}
