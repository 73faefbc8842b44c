package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.Resources.Task;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the interceptors of a client and of a server see, and when they run. */
@Timeout(60)
@Tag("long")
class InterceptorTest {
  @RegisterExtension final Resources resources = new Resources();

  @Test
  void clientInterceptorSeesEachAttemptWithItsResponseMetadata() {
    AtomicInteger calls = new AtomicInteger();
    RpcServer server =
        resources.serve(() -> {
          IncomingCall call = RpcServer.currentCall();
          call.setResponseMetadata(call.metadata().with("served", call.javaMethod().getName()));
          if (calls.incrementAndGet() == 1) {
            throw new RpcException(StatusCode.UNAVAILABLE, "not yet");
          }
          return "x".repeat(200_000);
        });
    List<String> seen = new CopyOnWriteArrayList<>();
    ClientInterceptor interceptor =
        call -> {
          call.setMetadata(
              call.metadata().with("try", call.javaMethod().getName() + call.attempt()));
          call.onEnd(
              failure -> seen.add((failure == null) + " " + call.responseMetadata().asMap()));
        };
    Task task = resources.connect(server, patient().interceptor(interceptor)).service(Task.class);

    String result =
        Metadata.empty().with("a", "1").call(() -> Metadata.empty().with("b", "2").call(task::run));

    assertThat(result).hasSize(200_000);
    assertThat(seen)
        .containsExactly(
            "false {a=1, b=2, try=run1, served=run}", "true {a=1, b=2, try=run2, served=run}");
  }

  @Test
  void clientInterceptorSeesTheTimeLeftOfTheShorterDeadline() {
    List<Duration> seen = new CopyOnWriteArrayList<>();
    RpcClientBuilder builder =
        patient().timeout(Duration.ofHours(5)).interceptor(call -> seen.add(call.timeLeft()));
    Task task = resources.connect(resources.serve(() -> "done"), builder).service(Task.class);

    task.run();
    Deadline.after(Duration.ofHours(2)).call(task::run);

    assertThat(seen.get(0)).isBetween(Duration.ofHours(4), Duration.ofHours(5));
    assertThat(seen.get(1)).isBetween(Duration.ofHours(1), Duration.ofHours(2));
  }

  record Expensive() {
    static final AtomicInteger CREATED = new AtomicInteger();

    Expensive {
      CREATED.incrementAndGet();
    }
  }

  interface Upload {
    void take(Expensive value);
  }

  @Test
  void serverInterceptorRejectsBeforeTheArgumentsAreDecoded() {
    ServerInterceptor deny =
        (call, next) -> {
          throw new RpcException(StatusCode.UNAUTHENTICATED, "no token");
        };
    RpcServer server =
        resources.serve(
            RpcServer.builder().nonBlocking().interceptor(deny).service(Upload.class, value -> {}));

    assertThatThrownBy(
            () -> resources.connect(server, patient()).service(Upload.class).take(new Expensive()))
        .hasMessageContaining("no token");
    assertThat(Expensive.CREATED).hasValue(1);
  }
}
