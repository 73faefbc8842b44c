package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import java.time.Duration;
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
}
