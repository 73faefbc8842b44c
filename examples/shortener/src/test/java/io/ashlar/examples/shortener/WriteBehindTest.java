package io.ashlar.examples.shortener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WriteBehindTest {
  private final Map<String, Integer> rows = new HashMap<>(Map.of("visits", 0));
  private final List<Map<String, Integer>> batches = new ArrayList<>();
  private Runnable duringWrite = () -> {};

  /** The cache keeps nothing, as if every entry were evicted immediately. */
  private final WriteBehind<String, Integer> counters =
      new WriteBehind<>(
          Cache.builder().maximumSize(0).<String, Integer>build(rows::get), this::write);

  private void write(Map<String, Integer> batch) {
    duringWrite.run();
    batches.add(batch);
    rows.putAll(batch);
  }

  @Test
  void coalescesWritesAndServesThemBeforeTheyAreStored() {
    for (int visits = 1; visits <= 1_000; visits++) {
      counters.put("visits", visits);
    }
    assertThat(counters.get("visits")).isEqualTo(1_000);

    counters.flush();
    counters.flush();

    assertThat(batches).containsExactly(Map.of("visits", 1_000));
  }

  @Test
  void keepsAValueThatIsWrittenDuringAFlush() {
    counters.put("visits", 1);
    duringWrite = () -> counters.put("visits", 2);

    counters.flush();

    assertThat(counters.get("visits")).isEqualTo(2);
  }

  @Test
  void writesAgainAfterAFailure() {
    counters.put("visits", 1);
    duringWrite =
        () -> {
          throw new IllegalStateException("down");
        };
    assertThatThrownBy(counters::flush).hasMessage("down");

    duringWrite = () -> {};
    counters.flush();

    assertThat(rows).containsEntry("visits", 1);
  }
}
