package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.network.TcpTransport;
import io.ashlar.rpc.Resources.Task;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Calls of a client whose connection is not ready. */
@Timeout(60)
@Tag("long")
class ConnectionTest {
  @RegisterExtension final Resources resources = new Resources();

  @Test
  void failFastWaitsForTheFirstConnectionButNotForAServerThatIsDown() {
    RpcServer server = resources.serve(() -> "ok");
    RpcClientBuilder builder = RpcClient.builder().timeout(Duration.ofHours(1)).failFast();
    assertThat(resources.connect(server, builder).service(Task.class).run()).isEqualTo("ok");

    server.close();

    assertThatThrownBy(resources.connect(server, builder).service(Task.class)::run)
        .hasMessageContaining("UNAVAILABLE: no connection");
  }

  @Test
  void failureDescribesOnlyAFewOfManyServersThatAreDown() {
    int port = FreePorts.next();
    List<Endpoint> servers =
        IntStream.range(0, 50).mapToObj(i -> Endpoint.of("s" + i, "localhost", port)).toList();
    RpcClient client =
        resources.closing(
            patient()
                .source(EndpointSource.fixed(servers))
                .failFast()
                .retry(retry -> retry.maxAttempts(1))
                .build());
    await().until(() -> client.describe().contains("s49 at"));

    String message = catchThrowable(client.service(Task.class)::run).getMessage();

    assertThat(message.split("not connected")).hasSize(6);
    assertThat(message).contains("; and 45 other endpoints");
  }

  /** A slow log holds the client between checking a new connection and publishing it. */
  @Test
  void clientReconnectsIfAConnectionEndsWhileItBecomesReady() {
    int port = FreePorts.next();
    RpcServerBuilder servers =
        RpcServer.builder().port(port).drainTime(Duration.ZERO).service(Task.class, () -> "done");
    CompletableFuture<Void> failed = new CompletableFuture<>();
    CompletableFuture<Void> connected = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    UnsynchronizedAppenderBase<ILoggingEvent> slowLog =
        new UnsynchronizedAppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().matches("no connection with \\S+:" + port + " .*")) {
              failed.complete(null);
            } else if (event.getFormattedMessage().matches("connected with \\S+:" + port + " .*")) {
              connected.complete(null);
              released.join();
            }
          }
        };
    slowLog.start();
    Logger logger = (Logger) LoggerFactory.getLogger("io.ashlar.rpc.client.EndpointLink");
    logger.setLevel(Level.INFO);
    logger.addAppender(slowLog);
    try {
      TcpTransport transport = resources.closing(TcpTransport.builder().threads(8).build());
      RpcClient client =
          resources.closing(patient().transport(transport).address("localhost", port).build());
      failed.join();
      RpcServer first = resources.serve(servers);
      connected.join();
      first.close();
      released.complete(null);

      resources.serve(servers);

      await()
          .atMost(Duration.ofSeconds(50))
          .ignoreExceptions()
          .until(() -> client.service(Task.class).run().equals("done"));
    } finally {
      released.complete(null);
      logger.detachAppender(slowLog);
      logger.setLevel(null);
    }
  }
}
