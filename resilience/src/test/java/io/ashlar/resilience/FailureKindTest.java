package io.ashlar.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.retry.Backoff;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.retry.RetryBuilder;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@SuppressWarnings({"serial", "try"})
class FailureKindTest {

  private static final class ClientGaveUp extends CancellationException {}

  private static final class MaybePaid extends ResilienceException {
    MaybePaid() {
      super("no receipt", null, false);
    }

    @Override
    public boolean isRetryable() {
      return false;
    }
  }

  private static int attempts(RetryBuilder retry, RuntimeException failure) {
    AtomicInteger attempts = new AtomicInteger();
    Guard guard = retry.backoff(Backoff.fixed(Duration.ZERO)).build();
    assertThatThrownBy(() ->
            guard.run(() -> {
              attempts.incrementAndGet();
              throw failure;
            }))
        .isSameAs(failure);
    return attempts.get();
  }

  @Test
  void defaultRetryDoesNotRetryACallThatIsNotRetryable() {
    assertThat(attempts(Retry.builder(), new MaybePaid())).isOne();
    assertThat(attempts(Retry.builder(), new RuntimeException(new MaybePaid()))).isOne();
    assertThat(attempts(Retry.builder().retryIf(e -> true), new MaybePaid())).isEqualTo(3);
  }

  @Test
  void usersClassifyTheExceptionsOfTheirClient() {
    // snippet: classify
    FailureKind.Registration rule =
        FailureKind.register(ClientGaveUp.class, failure -> FailureKind.TIMED_OUT);
    // end
    assertThat(attempts(Retry.builder(), new ClientGaveUp())).isEqualTo(3);

    rule.close();
    assertThat(attempts(Retry.builder(), new ClientGaveUp())).isOne();
  }

  @Test
  void ruleThatThrowsOrReturnsNullLeavesTheExceptionToEarlierRules() {
    try (var first = FailureKind.register(ClientGaveUp.class, e -> FailureKind.UNCERTAIN);
        var second = FailureKind.register(ClientGaveUp.class, e -> null);
        var third =
            FailureKind.register(
                ClientGaveUp.class,
                e -> {
                  throw new AssertionError();
                })) {
      assertThat(FailureKind.of(new ClientGaveUp())).isEqualTo(FailureKind.UNCERTAIN);
    }
  }

  @Test
  void noRuleChangesTheKindOfARejection() {
    try (var rule = FailureKind.register(CallRejectedException.class, e -> FailureKind.FAILED)) {
      assertThat(FailureKind.of(new CallRejectedException("a", "full", 0)))
          .isEqualTo(FailureKind.REJECTED);
    }
  }

  @Test
  void rejectsInconsistentKinds() {
    assertThatThrownBy(() -> new FailureKind(Outcome.NONE, true, false))
        .hasMessage("outcome=NONE, retryable=true, must be FAILURE or TIMEOUT");
    assertThatThrownBy(() -> new FailureKind(Outcome.SUCCESS, false, false))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
