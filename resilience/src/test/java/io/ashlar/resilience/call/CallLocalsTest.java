package io.ashlar.resilience.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallLocalsTest {
  private static final ThreadLocal<String> TENANT = CallLocals.create();

  @AfterEach
  void clear() {
    TENANT.remove();
  }

  @Test
  void valueFollowsItsCallAndDoesNotStayInTheWorker() throws Exception {
    try (ExecutorService worker = Executors.newSingleThreadExecutor()) {
      TimeLimiter limiter = TimeLimiter.builder(Duration.ofMinutes(1)).executor(worker).build();
      TENANT.set("acme");

      assertThat(limiter.<String, RuntimeException>call(TENANT::get)).isEqualTo("acme");

      assertThat(worker.submit(TENANT::get).get()).isNull();
    }
  }

  @Test
  void callWithoutAValueDoesNotSeeTheValueOfTheThreadThatRunsIt() {
    CarriedContext anonymous = new CarriedContext(CallContext.current());
    TENANT.set("acme");

    assertThat(anonymous.<String, RuntimeException>call(TENANT::get)).isNull();

    assertThat(TENANT.get()).isEqualTo("acme");
  }
}
