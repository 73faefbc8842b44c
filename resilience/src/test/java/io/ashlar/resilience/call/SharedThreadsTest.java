package io.ashlar.resilience.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedThreadsTest {

  @Test
  void runsTheTaskInlineIfNoThreadCanBeCreated() {
    List<String> told = new ArrayList<>();

    SharedThreads.handOver(
        () -> told.add("time is over"),
        task -> {
          throw new OutOfMemoryError("unable to create native thread");
        });

    assertThat(told).containsExactly("time is over");
  }
}
