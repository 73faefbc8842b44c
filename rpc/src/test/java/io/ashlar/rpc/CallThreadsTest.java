package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.resilience.concurrent.ElasticExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The threads in which handlers and callbacks run. */
class CallThreadsTest {
  @Test
  void moreTasksThanThreadsCanWaitForFutures() {
    Executor threads = ElasticExecutor.create("handler");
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

    response.complete("response");

    assertThat(tasks).allSatisfy(task -> assertThat(task.join()).isEqualTo("response"));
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

  @RegisterExtension final Resources resources = new Resources();

  interface Gate {
    CompletableFuture<Integer> pass();
  }

  @Test
  @Tag("jdk")
  void handlersOfOneBatchBlockIndependentlyAndObeyMaxCalls() {
    Semaphore open = new Semaphore(0);
    AtomicInteger running = new AtomicInteger();
    Gate handler =
        () -> {
          int count = running.incrementAndGet();
          open.acquireUninterruptibly();
          running.decrementAndGet();
          return CompletableFuture.completedFuture(count);
        };
    RpcServer server =
        resources.closing(RpcServer.builder().maxCalls(20).service(Gate.class, handler).build());
    Gate gate = resources.closing(Resources.clientOf(server).build()).service(Gate.class);

    List<CompletableFuture<Integer>> calls = Stream.generate(gate::pass).limit(200).toList();
    await().until(() -> running.get() == 20);
    open.release(200);

    assertThat(calls.stream().mapToInt(CompletableFuture::join).max()).hasValue(20);
  }
}
