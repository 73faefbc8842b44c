package io.ashlar.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

/** A thread with nothing to do sleeps, or looks for events a little longer. */
class SpinThenSleepTest {
  private boolean expecting;
  private int ready;
  private final SpinThenSleep strategy = new SpinThenSleep(() -> expecting);

  private int next(boolean hasTasks) throws Exception {
    return strategy.calculateStrategy(() -> ready, hasTasks);
  }

  @Test
  void sleepsImmediatelyIfNoResponseIsExpected() throws Exception {
    assertThat(next(false)).isEqualTo(SelectStrategy.SELECT);
    ready = 3;
    assertThat(next(true)).isEqualTo(3);
  }

  @Test
  void pollsForResponsesBeforeSleeping() throws Exception {
    expecting = true;
    assertThat(next(false)).isEqualTo(SelectStrategy.CONTINUE);
    ready = 1;
    assertThat(next(false)).isEqualTo(1);
    ready = 0;
    int last = SelectStrategy.CONTINUE;
    while (last == SelectStrategy.CONTINUE) {
      last = next(false);
    }

    assertThat(last).isEqualTo(SelectStrategy.SELECT);
  }
}
