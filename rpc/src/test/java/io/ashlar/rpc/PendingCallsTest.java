package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls that wait at the client or at the server: their limits, and their cancellation. */
@Timeout(60)
@Tag("long")
class PendingCallsTest {
  interface Work {
    @Idempotent
    CompletableFuture<String> start(byte[] payload);
  }

  private static final byte[] NOTHING = {};

  @RegisterExtension final Resources resources = new Resources();

  @Test
  void callerThatGivesUpDoesNotFailOtherCallers() {
    CompletableFuture<String> shared = new CompletableFuture<>();
    List<IncomingCall> calls = new CopyOnWriteArrayList<>();
    Work handler =
        payload -> {
          calls.add(RpcServer.currentCall());
          return shared;
        };
    RpcServer server = resources.serve(RpcServer.builder().service(Work.class, handler));
    Work work = resources.connect(server, patient()).service(Work.class);
    CompletableFuture<String> patient = work.start(NOTHING);
    CompletableFuture<String> hasty = work.start(NOTHING);
    await().until(() -> calls.size() == 2);

    hasty.cancel(true);
    await().until(() -> server.describe().contains("1 calls"));
    shared.complete("done");

    assertThat(patient.join()).isEqualTo("done");
  }

  @Test
  void hedgedCallIsCancelledAtTheServer() {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    Work handler =
        payload -> {
          RpcServer.currentCall().onCancel(() -> cancelled.complete(true));
          begun.complete(true);
          return new CompletableFuture<>();
        };
    RpcServer server = resources.serve(RpcServer.builder().service(Work.class, handler));
    RpcClientBuilder hedging =
        RpcClient.builder()
            .timeout(Duration.ofHours(1))
            .hedge(hedge -> hedge.after(Duration.ofHours(1)));
    CompletableFuture<String> call =
        resources.connect(server, hedging).service(Work.class).start(NOTHING);
    begun.join();

    call.orTimeout(1, TimeUnit.MILLISECONDS);

    cancelled.join();
  }

  @Test
  void waitingRequestsAreBoundedInBytes() {
    CompletableFuture<String> stalled = new CompletableFuture<>();
    RpcServer server =
        resources.serve(
            RpcServer.builder().maxBufferedBytes(2 << 20).service(Work.class, payload -> stalled));
    Work work =
        resources
            .connect(server, patient().retry(retry -> retry.maxAttempts(1)))
            .service(Work.class);

    List<CompletableFuture<String>> calls =
        Stream.generate(() -> work.start(new byte[400_000])).limit(5).toList();

    await()
        .until(
            () -> calls.stream().filter(CompletableFuture::isCompletedExceptionally).count() == 3);
    stalled.complete("stored");
    await().until(() -> calls.stream().allMatch(CompletableFuture::isDone));
    assertThat(work.start(new byte[2_000_000]).join())
        .as("one request always fits")
        .isEqualTo("stored");
    assertThatThrownBy(() -> RpcServer.builder().maxBufferedBytes(0))
        .hasMessageContaining("maxBufferedBytes=0");
  }

  /** A call must not wait for the next heartbeat while the connection is free. */
  @Test
  void waitingCallIsSentWhenAnotherOneTimesOut() {
    Work handler =
        payload ->
            payload.length == 0
                ? CompletableFuture.completedFuture("done")
                : new CompletableFuture<>();
    RpcServer server =
        resources.serve(RpcServer.builder().service(Work.class, handler).maxCalls(1).nonBlocking());
    Work work =
        resources.connect(server, patient().keepAlive(Duration.ofHours(1))).service(Work.class);
    assertThat(work.start(NOTHING).join()).isEqualTo("done");

    CompletableFuture<String> hanging =
        Deadline.after(Duration.ofMillis(50)).call(() -> work.start(new byte[1]));

    assertThat(work.start(NOTHING).join()).isEqualTo("done");
    assertThatThrownBy(hanging::join).hasMessageContaining("DEADLINE_EXCEEDED");
  }
}
