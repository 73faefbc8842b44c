package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application's code throws, blocks, or calls its member again. */
@Tag("long")
class CallbackTest {
  @TempDir Path directory;

  @SuppressWarnings("unchecked")
  private static <X extends Exception> byte[] throwUndeclared(Exception e) throws X {
    throw (X) e;
  }

  @Test
  void checkedExceptionFailsAQueryAndStopsAMemberThatApplies() {
    try (TestCluster cluster = new TestCluster(directory, "alone")) {
      RaftNode node =
          cluster.start(
              "alone",
              options ->
                  options.stateMachine(
                      StatelessMachine.of(
                          (index, command) -> throwUndeclared(new IOException("full")))));
      CompletableFuture<Throwable> failure = new CompletableFuture<>();
      node.onFailure(
              cause -> {
                throw new IllegalStateException("harms no other listener");
              })
          .onFailure(failure::complete);

      assertThatThrownBy(() ->
              TestCluster.result(node.readAsync(() -> throwUndeclared(new IOException("bad")))))
          .hasRootCauseMessage("bad");
      assertThatThrownBy(() -> node.client().query(new byte[1]))
          .hasMessageContaining("has no queries");
      assertThatThrownBy(() -> node.client().call(new byte[1]))
          .isInstanceOf(UnknownOutcomeException.class);

      assertThat(TestCluster.result(failure)).hasMessage("full");
    }
  }

  @Test
  void blockedListenerDoesNotKeepAFormerLeaderWorking() {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try (TestCluster cluster = TestCluster.started(directory, "alpha", "beta")) {
      RaftNode leader = cluster.awaitLeader();
      CompletableFuture<Boolean> begun = new CompletableFuture<>();
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      leader
          .leadership()
          .onGained(token -> released.join())
          .lead(token -> {
            try {
              begun.complete(true);
              new CountDownLatch(1).await();
            } finally {
              ended.complete(true);
            }
          });
      TestCluster.result(begun);

      cluster.stop(leader.name().equals("alpha") ? "beta" : "alpha");

      assertThat(TestCluster.result(ended)).isTrue();
      released.complete(true);
    }
  }

  @Test
  void interruptedTaskRestartsWhileItsMemberLeads() throws InterruptedException {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      CountDownLatch runs = new CountDownLatch(2);

      cluster
          .node("alone")
          .leadership()
          .lead(token -> {
            runs.countDown();
            Thread.currentThread().interrupt();
            new CountDownLatch(1).await();
          });

      assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void callbackMayWaitForAnotherCommand() {
    try (TestCluster cluster = TestCluster.started(directory, "alone")) {
      RaftClient client = cluster.node("alone").client();

      CompletableFuture<byte[]> second =
          client.callAsync(new byte[1]).thenApply(first -> client.callAsync(new byte[1]).join());

      assertThat(TestCluster.result(second)).asString(UTF_8).isEqualTo("2 texts");
    }
  }
}
