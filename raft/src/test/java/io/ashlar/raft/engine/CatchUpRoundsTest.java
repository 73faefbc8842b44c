package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CatchUpRoundsTest {
  private static final int LEARNER = 7;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private long nowNanos;
  private final CatchUpRounds rounds = new CatchUpRounds(() -> nowNanos, ELECTION_TIMEOUT);

  @BeforeEach
  void startARoundAtEntry100() {
    rounds.advance(List.of(LEARNER), 1, 100);
  }

  @Test
  void goalStaysForAnElectionTimeout() {
    nowNanos += ELECTION_TIMEOUT.toNanos();
    rounds.advance(List.of(LEARNER), 1, 900);

    assertThat(rounds.hasCaughtUp(LEARNER, 99)).isFalse();
    assertThat(rounds.hasCaughtUp(LEARNER, 100)).isTrue();
  }

  @Test
  void goalOfAnEarlierRoundDoesNotCount() {
    nowNanos += ELECTION_TIMEOUT.toNanos() + 1;
    rounds.advance(List.of(LEARNER), 1, 900);

    assertThat(rounds.hasCaughtUp(LEARNER, 899)).isFalse();
  }

  @Test
  void goalOfAnEarlierTermDoesNotCount() {
    rounds.advance(List.of(LEARNER), 3, 900);

    assertThat(rounds.hasCaughtUp(LEARNER, 899)).isFalse();
  }

  @Test
  void goalOfAnEarlierIncarnationDoesNotCount() {
    int successor = 8;
    rounds.advance(List.of(successor), 1, 900);

    assertThat(rounds.hasCaughtUp(successor, 899)).isFalse();
    assertThat(rounds.hasCaughtUp(LEARNER, 900)).isFalse();
  }
}
