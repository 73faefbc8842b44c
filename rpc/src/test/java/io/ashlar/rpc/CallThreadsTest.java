package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.rpc.call.CallThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The threads in which handlers and callbacks run. */
class CallThreadsTest {
  @Test
  void moreTasksThanThreadsCanWaitForFutures() {
    Executor threads = CallThreads.create("handler");
    CompletableFuture<String> response = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    List<CompletableFuture<String>> tasks =
        Stream.generate(() ->
                CompletableFuture.supplyAsync(
                    () -> {
                      begun.incrementAndGet();
                      return response.join();
                    },
                    threads))
            .limit(400)
            .toList();
    Awaitility.await().until(() -> begun.get() == 400);

    response.complete("answer");

    assertThat(tasks).allSatisfy(task -> assertThat(task.join()).isEqualTo("answer"));
  }

  @RpcName("race")
  interface Race {
    CompletableFuture<String> enter();

    CompletableFuture<String> awaitStart();
  }

  /** The same service for callers that wait. */
  @RpcName("race")
  interface BlockingRace {
    String awaitStart();
  }

  /** The handlers of one server, all of which wait until the last one has called the server. */
  @Test
  void moreHandlersThanThreadsCanWaitForCallsOfTheirServer() {
    int runners = 300;
    AtomicInteger ready = new AtomicInteger();
    CompletableFuture<String> start = new CompletableFuture<>();
    AtomicReference<BlockingRace> self = new AtomicReference<>();
    Race race =
        new Race() {
          @Override
          public CompletableFuture<String> enter() {
            return CompletableFuture.completedFuture(self.get().awaitStart());
          }

          @Override
          public CompletableFuture<String> awaitStart() {
            if (ready.incrementAndGet() == runners) {
              start.complete("go");
            }
            return start;
          }
        };
    try (RpcServer server = RpcServer.builder().service(Race.class, race).build();
        RpcClient client =
            RpcClient.builder()
                .address("localhost", server.port())
                .timeout(Duration.ofMinutes(1))
                .build()) {
      self.set(client.service(BlockingRace.class));
      Race remote = client.service(Race.class);

      List<CompletableFuture<String>> calls =
          Stream.generate(remote::enter).limit(runners).toList();

      assertThat(calls).allSatisfy(call -> assertThat(call.join()).isEqualTo("go"));
    }
  }
}
