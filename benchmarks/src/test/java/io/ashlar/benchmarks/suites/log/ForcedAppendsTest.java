package io.ashlar.benchmarks.suites.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForcedAppendsTest {
  private static final long MOMENT = TimeUnit.MILLISECONDS.toNanos(20);

  @ParameterizedTest
  @ValueSource(classes = {AshlarLog.class, ArtemisLog.Direct.class})
  void comparesALogWithAPlainFile(Class<?> adapter) throws IOException {
    Map<String, Double> figures = new ForcedAppends(MOMENT, MOMENT).count(adapter.getName());

    assertThat(figures).containsOnlyKeys(ForcedAppends.TIMES_PLAIN, ForcedAppends.MEDIAN);
    assertThat(figures.values()).allMatch(figure -> figure > 0);
  }
}
