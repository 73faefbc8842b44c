package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

/** Compiles and runs the snippets of the guide that are too short to show a feature at work. */
class GuideTest {
  interface Slow {
    String respond(String question);
  }

  @Test
  void clientPassesTheCriticalityToAServerThatShedsLoad() {
    try (RpcServer server =
            RpcServer.builder()
                .service(
                    Slow.class,
                    question -> RpcServer.currentCall().metadata().criticality().toString())
                // snippet: shedder
                .shedder(Bulkhead.builder(50).targetDelay(Duration.ofMillis(5)).build())
                // end
                .build();
        RpcClient client =
            RpcClient.builder()
                .address("localhost", server.port())
                // snippet: critical
                .interceptor(call -> call.setMetadata(call.metadata().with(Criticality.CRITICAL)))
                // end
                .build()) {
      assertThat(client.service(Slow.class).respond("")).isEqualTo("CRITICAL");
    }
  }

  @Test
  void handlersThatComputeRunInPlatformThreads() {
    // snippet: executor
    ExecutorService workers = Executors.newFixedThreadPool(32);
    RpcServerBuilder builder = RpcServer.builder().executor(workers);
    // end
    try (workers;
        RpcServer server =
            builder
                .service(Slow.class, _ -> "virtual: " + Thread.currentThread().isVirtual())
                .build();
        RpcClient client = RpcClient.builder().address("localhost", server.port()).build()) {
      assertThat(client.service(Slow.class).respond("")).isEqualTo("virtual: false");
    }
  }
}
