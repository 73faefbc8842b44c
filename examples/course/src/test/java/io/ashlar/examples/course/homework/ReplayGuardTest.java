package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayGuardTest {
  private final ReplayGuard guard = new ReplayGuard();

  @ParameterizedTest
  @ValueSource(longs = {700, 1_000, 1_300})
  void acceptsARequestOnce(long sentAt) {
    assertThat(guard.accept("a", sentAt, 1_000))
        .as("Timestamp %d is acceptable at 1000", sentAt)
        .isTrue();

    for (long now = 1_000; now < 2_000; now++) {
      assertThat(guard.accept("a", sentAt, now))
          .withFailMessage(
              "A request with timestamp %d was accepted at 1000 and again at %d.", sentAt, now)
          .isFalse();
    }
  }

  @Test
  void rejectsDistantTimestamps() {
    assertThat(guard.accept("a", 699, 1_000)).as("The timestamp is too old").isFalse();
    assertThat(guard.accept("b", 1_301, 1_000)).as("The timestamp is too far ahead").isFalse();
  }

  @Test
  void forgetsOldNonces() {
    for (long now = 0; now < 2_000; now++) {
      assertThat(guard.accept("nonce-" + now, now, now)).as("The request is new").isTrue();
    }

    assertThat(guard.nonces.size()).as("The memory must not grow forever").isBetween(1, 1_000);
  }

  @Test
  void remembersEachOfManyRequestsWhileItsTimestampIsAcceptable() {
    for (long now = 1_000; now < 2_000; now++) {
      assertThat(guard.accept("ahead-" + now, now + 300, now)).as("The request is new").isTrue();
      assertThat(guard.accept("behind-" + now, now - 300, now)).as("The request is new").isTrue();
      for (long first = Math.max(1_000, now - 600); first <= now; first += 50) {
        assertThat(guard.accept("ahead-" + first, first + 300, now))
            .withFailMessage(
                "Among other requests, one was accepted at %d and again at %d.", first, now)
            .isFalse();
      }
    }
  }

  @Test
  void acceptsDifferentRequestsWithTheSameTimestamp() {
    guard.accept("a", 1_000, 1_000);

    assertThat(guard.accept("b", 1_000, 1_000)).as("Only the nonce identifies a request").isTrue();
  }
}
