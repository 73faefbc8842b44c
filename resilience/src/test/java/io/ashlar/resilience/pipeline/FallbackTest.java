package io.ashlar.resilience.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Call;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.pipeline.FallbackBuilder.Alternative;
import java.io.IOException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;

/** Tests chains of fallback steps. */
@Tag("jdk")
class FallbackTest {
  private static String down() {
    throw new IllegalStateException("down");
  }

  private static String alsoDown() throws IOException {
    throw new IOException("also down");
  }

  @Test
  void usesTheFirstStepThatSucceeds() {
    Fallback<String> fallback =
        Fallback.<String>builder()
            .to(failure -> alsoDown())
            .to(failure -> failure instanceof IOException, failure -> "not for this")
            .to(failure -> "instead of " + failure.getMessage())
            .toValue("nothing")
            .build();

    assertThat(fallback.call(() -> "fine")).isEqualTo("fine");
    assertThat(fallback.degraded()).isZero();
    assertThat(fallback.call(FallbackTest::down)).isEqualTo("instead of down");
    assertThat(fallback.degraded()).isEqualTo(1);
  }

  @Test
  void suppliesResultsOfAsynchronousCalls() {
    Fallback<String> fallback =
        Fallback.<String>builder()
            .to(
                IllegalStateException.class::isInstance,
                failure -> "instead of " + failure.getMessage())
            .build();
    CompletableFuture<String> stage = new CompletableFuture<>();
    CompletableFuture<String> later = fallback.callAsync(() -> stage);

    assertThat(fallback.callAsync(() -> CompletableFuture.completedFuture("now")))
        .isCompletedWithValue("now");
    assertThat(later).isNotDone();
    stage.complete("later");
    assertThat(later).isCompletedWithValue("later");
    assertThat(fallback.degraded()).isZero();

    assertThat(fallback.callAsync(() -> CompletableFuture.completedFuture(down())))
        .isCompletedWithValue("instead of down");
    assertThat(fallback.degraded()).isEqualTo(1);
    assertThatThrownBy(
            fallback.callAsync(() -> CompletableFuture.completedFuture(alsoDown()))::join)
        .hasCauseInstanceOf(IOException.class);
  }

  /** Fails if a fallback keeps the last result: it may belong to another user. */
  @Test
  void neverReusesAnotherCallsResult() {
    Fallback<String> fallback = Fallback.<String>builder().toValue("unknown").build();

    assertThat(fallback.call(() -> "the balance of Alice")).isEqualTo("the balance of Alice");

    assertThat(fallback.call(FallbackTest::down)).isEqualTo("unknown");
  }

  @Test
  void makesNoFurtherCallWhenTheCallerHasLeft() {
    Fallback<String> fallback = Fallback.<String>builder().to(failure -> "replica").build();
    CompletableFuture<String> query = new CompletableFuture<>();
    CompletableFuture<String> future = fallback.callAsync(Call.cancellable(() -> query));

    future.cancel(false);

    assertThat(query).isCancelled();
    assertThat(fallback.degraded()).isZero();
  }

  @Test
  void runsItsStepsInTheCallersContext() {
    Fallback<String> fallback =
        Fallback.<String>builder().to(failure -> "for " + MDC.get("user")).build();
    CompletableFuture<String> query = new CompletableFuture<>();
    CompletableFuture<String> future;
    try {
      MDC.put("user", "Ann");
      future = fallback.callAsync(() -> query);
      MDC.put("user", "Bob");
      query.completeExceptionally(new IOException("down"));
    } finally {
      MDC.clear();
    }

    assertThat(future).isCompletedWithValue("for Ann");
  }

  @Test
  void throwsTheCallsOwnFailureWhenNoStepSucceeds() {
    Fallback<String> fallback =
        Fallback.<String>builder()
            .to(failure -> alsoDown())
            .to(
                failure -> {
                  throw new IllegalStateException("broken");
                },
                failure -> "never")
            .build();

    assertThatThrownBy(() -> fallback.call(FallbackTest::down))
        .hasMessage("down")
        .satisfies(e -> assertThat(e.getSuppressed()).hasSize(2));
    IOException own = new IOException("own");
    assertThatThrownBy(() ->
            Fallback.<String>builder()
                .to(failure -> {
                  throw (IOException) failure;
                })
                .build()
                .call(() -> {
                  throw own;
                }))
        .isSameAs(own);
  }

  /** Returns what the caller of a call that throws this exception gets. */
  private static Throwable thrownBy(Fallback<String> fallback, Exception failure, boolean blocks) {
    return blocks
        ? catchThrowable(() ->
            fallback.call(() -> {
              throw failure;
            }))
        : fallback
            .callAsync(() -> CompletableFuture.<String>failedFuture(failure).thenApply(any -> any))
            .handle((result, thrown) -> thrown)
            .join();
  }

  private static Alternative<String> throwing(Exception exception) {
    return failure -> {
      throw exception;
    };
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lastStepThatAppliesMayTranslateTheException(boolean blocks) {
    IOException own = new IOException("own");
    RuntimeException earlier = new IllegalStateException("the replica is down too");
    RuntimeException ofPredicate = new IllegalStateException("broken");
    RuntimeException translated = new NoSuchElementException("no stock");
    Fallback<String> fallback =
        Fallback.<String>builder()
            .to(throwing(earlier))
            .to(throwing(translated))
            .to(failure -> false, failure -> "does not apply")
            .to(
                failure -> {
                  throw ofPredicate;
                },
                failure -> "does not apply either")
            .build();

    assertThat(thrownBy(fallback, own, blocks)).isSameAs(translated);

    assertThat(translated.getSuppressed()).containsExactly(own);
    assertThat(own.getSuppressed()).containsExactly(earlier, ofPredicate);
    assertThat(fallback.degraded()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void exceptionThatIsRethrownOrWrappedIsNotAlsoSuppressed(boolean blocks) {
    RuntimeException own = new IllegalStateException("own");
    RuntimeException wrapper = new IllegalArgumentException(own);

    for (RuntimeException thrown : List.of(own, wrapper)) {
      Fallback<String> fallback = Fallback.<String>builder().to(throwing(thrown)).build();

      assertThat(thrownBy(fallback, own, blocks)).isSameAs(thrown).hasNoSuppressedExceptions();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void checkedExceptionOfTheLastStepTranslatesNothing(boolean blocks) {
    IOException own = new IOException("own");
    Fallback<String> fallback =
        Fallback.<String>builder()
            .to(throwing(new IllegalStateException("down")))
            .to(failure -> alsoDown())
            .build();

    assertThat(thrownBy(fallback, own, blocks)).isSameAs(own);

    assertThat(own.getSuppressed())
        .extracting(Throwable::getMessage)
        .containsExactly("down", "also down");
  }

  @Test
  void boundsTheSuppressedExceptionsOfAReusedTranslation() {
    RuntimeException always = new NoSuchElementException("no stock");
    Fallback<String> fallback = Fallback.<String>builder().to(throwing(always)).build();

    for (int i = 0; i < 1_000; i++) {
      assertThatThrownBy(() -> fallback.call(FallbackTest::down)).isSameAs(always);
    }

    assertThat(always.getSuppressed()).hasSize(32);
  }

  @Test
  void handlesNoInterruptAndNoVirtualMachineError() {
    Fallback<String> fallback = Fallback.<String>builder().toValue("never").build();

    assertThatThrownBy(() ->
            fallback.call(() -> {
              throw new InterruptedException();
            }))
        .isInstanceOf(CallAbandonedException.class)
        .hasCauseInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isTrue();
    assertThatThrownBy(() ->
            fallback.call(() -> {
              throw new StackOverflowError();
            }))
        .isInstanceOf(StackOverflowError.class);
  }

  @Test
  void preservesTheInterruptFlagOfAnInterruptedStep() {
    Fallback<String> fallback =
        Fallback.<String>builder()
            .to(failure -> {
              throw new InterruptedException();
            })
            .toValue("modest")
            .build();

    assertThat(fallback.call(FallbackTest::down)).isEqualTo("modest");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void rejectsInvalidOptions() {
    FallbackBuilder<String> builder = Fallback.builder();

    assertThatThrownBy(builder::build).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> builder.to(null)).hasMessage("alternative");
    assertThatThrownBy(() -> builder.to(null, failure -> "")).hasMessage("applies");
    assertThatThrownBy(() -> builder.toValue("").build().call(null)).hasMessage("call");
  }

  @Test
  void boundsTheSuppressedExceptionsOfAReusedException() {
    IllegalStateException always = new IllegalStateException("down");
    Fallback<String> fallback = Fallback.<String>builder().to(failure -> alsoDown()).build();

    for (int i = 0; i < 1_000; i++) {
      assertThatThrownBy(() ->
              fallback.call(() -> {
                throw always;
              }))
          .isSameAs(always);
    }

    assertThat(always.getSuppressed()).hasSizeBetween(1, 100);
  }
}
