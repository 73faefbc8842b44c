package io.ashlar.rpc;

import io.ashlar.rpc.Resources.Task;
import static io.ashlar.rpc.Resources.patient;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Tls;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.Outcome;
import io.ashlar.testkit.process.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** What the interceptors of a client and of a server see, and when they run. */
@Timeout(60)
@Tag("ci")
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

    assertThatThrownBy(() -> resources.connect(server, patient()).service(Upload.class).take(new Expensive()))
        .hasMessageContaining("no token");
    assertThat(Expensive.CREATED).hasValue(1);
  }
}
