package io.ashlar.messaging.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.messaging.Fixture;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.concurrent.Waits;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("server")
class EngineTest {
  @Test
  void brokenRetryOptionsFallBackToTheDefaultBackoff() {
    RetryPolicy policy =
        RetryPolicy.DEFAULT.withRetryIf(failure -> Fixture.sneak(new IOException()));

    assertThat(policy.delayMillis(1, new IOException())).isBetween(500L, 1_000L);
  }

  @Test
  void backoffThatDependsOnThePreviousDelayGrows() {
    RetryPolicy policy =
        RetryPolicy.DEFAULT.withBackoff((attempt, last, random) -> 2 * last + 1_000_000);

    assertThat(policy.delayMillis(4, new IOException())).isEqualTo(15);
  }

  @Test
  void describesAnExceptionWhoseMessageThrows() {
    RuntimeException broken =
        new RuntimeException() {
          private static final long serialVersionUID = 1L;

          @Override
          public String getMessage() {
            throw new IllegalStateException();
          }
        };

    assertThat(Failures.describe(broken)).isEqualTo(broken.getClass().getName());
    assertThat(Failures.describe(new Error("x".repeat(5_000), broken))).hasSize(2_000);
  }

  @Test
  void loopInheritsNoThreadLocalsAndCanStopItself() {
    InheritableThreadLocal<String> user = new InheritableThreadLocal<>();
    user.set("ann");
    CompletableFuture<String> seen = new CompletableFuture<>();
    AtomicReference<Loop> loop = new AtomicReference<>();
    loop.set(
        new Loop(
            "test",
            () -> {
              Loop.stop(List.of(loop.get()), Duration.ofDays(1));
              seen.complete("user " + user.get());
              return 0;
            }));

    loop.get().start();

    assertThat(seen).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("user null");
  }

  @Test
  void waitEndsAtItsLimitOrAnInterrupt() {
    Future<String> never = new CompletableFuture<>();

    assertThatThrownBy(() -> Futures.await(never, Waits.within(Duration.ZERO), "x"))
        .hasMessage("cannot x: no response in time");
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> Futures.await(never, Waits.within(Duration.ofDays(1)), "x"))
        .isInstanceOf(CallAbandonedException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void argumentErrorsNameTheInvalidValue() {
    for (String id : List.of("", "x".repeat(501), "a\0")) {
      assertThatIllegalArgumentException().isThrownBy(() -> Checks.id("id", id));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Checks.range("n", 3, 1, 2))
        .withMessage("n=3, must be from 1 to 2");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Checks.time("lease", ChronoUnit.FOREVER.getDuration()));
  }

  /** The inbox and the task queue cannot move on until they have stored this description. */
  @Test
  void describesAnExceptionWhoseMessageOverflowsTheStack() {
    RuntimeException cyclic =
        new RuntimeException() {
          private static final long serialVersionUID = 1L;

          @Override
          public String getMessage() {
            throw new StackOverflowError();
          }
        };

    assertThat(Failures.describe(cyclic)).isEqualTo(cyclic.getClass().getName());
  }

  /** Two streams or tasks would otherwise share the id with a question mark. */
  @Test
  void rejectsAnIdWithAnUnpairedSurrogate() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Checks.id("id", "a" + Character.MIN_SURROGATE));
  }
}
