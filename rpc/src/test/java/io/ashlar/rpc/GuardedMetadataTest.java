package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What belongs to a call follows it when a guard moves the call to another thread. */
class GuardedMetadataTest {
  interface Tenants {
    String current();

    CompletableFuture<String> currentAsync();
  }

  interface Front {
    String ask();
  }

  private static final Metadata ACME = Metadata.empty().with("tenant", "acme");

  @RegisterExtension final Resources resources = new Resources();

  private final TimeLimiter limiter = TimeLimiter.of(Duration.ofMinutes(1));
  private final Tenants tenants =
      connect(
          Tenants.class,
          new Tenants() {
            @Override
            public String current() {
              return RpcServer.currentCall().metadata().asMap().toString();
            }

            @Override
            public CompletableFuture<String> currentAsync() {
              return CompletableFuture.completedFuture(current());
            }
          });

  private <T> T connect(Class<T> type, T service) {
    RpcServer server = resources.serve(RpcServer.builder().service(type, service));
    return resources.connect(server, Resources.patient()).service(type);
  }

  @Test
  void metadataFollowsThroughATimeLimiter() {
    assertThat(ACME.call(() -> limiter.call(tenants::current))).isEqualTo("{tenant=acme}");
    assertThat(limiter.call(tenants::current)).isEqualTo("{}");
  }

  @Test
  void metadataFollowsIntoAnAsynchronousRetry() {
    AtomicInteger attempts = new AtomicInteger();
    Retry retry = Retry.builder().retryIfResult(_ -> attempts.incrementAndGet() == 1).build();

    CompletableFuture<String> second = ACME.call(() -> retry.callAsync(tenants::currentAsync));

    assertThat(second.join()).isEqualTo("{tenant=acme}");
    assertThat(attempts).hasValue(2);
  }

  @Test
  void handlersCriticalityFollowsThroughATimeLimiter() {
    Front front = connect(Front.class, () -> limiter.call(tenants::current));

    assertThat(ACME.with(Criticality.CRITICAL).call(front::ask))
        .isEqualTo("{criticality=critical}");
  }
}
