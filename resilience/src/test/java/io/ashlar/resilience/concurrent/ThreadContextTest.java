package io.ashlar.resilience.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.context.ContextRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

class ThreadContextTest {
  private final ThreadLocal<String> user = new ThreadLocal<>();

  ThreadContextTest() {
    MDC.clear();
    ContextRegistry.getInstance().registerThreadLocalAccessor("test-user", user);
  }

  @AfterEach
  void clear() {
    ContextRegistry.getInstance().removeThreadLocalAccessor("test-user");
    MDC.clear();
  }

  @Test
  void taskSeesTheCapturedValuesAndTheThreadGetsItsOwnBack() {
    logIn("ada");
    ThreadContext context = ThreadContext.captureIfPresent();
    logIn("bob");

    context.run(() -> assertUser("ada"));

    assertUser("bob");
  }

  @Test
  void emptyContextHidesTheValuesOfTheThreadUnlessItIsSkipped() {
    ThreadContext empty = ThreadContext.capture();
    ThreadContext skipped = ThreadContext.captureIfPresent();
    logIn("bob");

    empty.run(() -> assertUser(null));
    skipped.run(() -> assertUser("bob"));
  }

  private void logIn(String name) {
    user.set(name);
    MDC.put("user", name);
  }

  private void assertUser(String name) {
    assertThat(user.get()).isEqualTo(name);
    assertThat(MDC.get("user")).isEqualTo(name);
  }
}
