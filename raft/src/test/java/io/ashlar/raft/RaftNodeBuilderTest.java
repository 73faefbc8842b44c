package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.TcpTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftNodeBuilderTest {
  @TempDir Path directory;

  private final String[] members = FreePorts.members("alone");

  private RaftNodeBuilder options() {
    return RaftNode.builder().name("alone").members(members).directory(directory.resolve("alone"));
  }

  @Test
  void usesTheGivenThreadsAndTransportAndLeavesThemOpen()
      throws ExecutionException, InterruptedException {
    Map<String, ExecutorService> threads = new TreeMap<>();
    try (TcpTransport transport = TcpTransport.ofDefaults()) {
      RaftNode node =
          options()
              .transport(transport)
              .executors(purpose ->
                  threads.computeIfAbsent(purpose, name -> Executors.newSingleThreadExecutor()))
              .random(new SplittableRandom(1))
              .electionTimeout(Duration.ofMillis(50))
              .build();
      await().until(() -> node.leadership().token().isPresent());

      // All of it works in the event loop, too, where nothing can wait for the loop.
      transport
          .executor()
          .submit(() -> {
            assertThat(node.describe()).startsWith("alone leads in term ");
            node.close();
          })
          .get();

      assertThat(node.describe()).isEqualTo("alone is closed");
      assertThat(transport.executor().isShutdown()).isFalse();
      assertThat(threads).containsOnlyKeys("disk", "listeners", "snapshots", "state");
      assertThat(threads.values()).noneMatch(ExecutorService::isShutdown);
    } finally {
      threads.values().forEach(ExecutorService::shutdown);
    }
  }

  @Test
  void reportsAPortThatIsInUseAndReleasesTheDirectory() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress address =
          new InetSocketAddress(other.getInetAddress(), other.getLocalPort());
      assertThatThrownBy(() -> options().listenAddress(address).build())
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining(Integer.toString(other.getLocalPort()));
    }

    try (RaftNode node = options().build()) {
      assertThat(node).hasToString("RaftNode[alone, " + node.status() + "]");
    }
  }

  @Test
  void refusesValuesOutOfRange() {
    assertThatThrownBy(() -> options().electionTimeout(Duration.ofMillis(14)))
        .hasMessage("electionTimeout=PT0.014S, must be from PT0.015S to PT1M");
    assertThatThrownBy(() -> options().electionTimeout(Duration.ofMinutes(2)))
        .hasMessageContaining("PT2M");
    assertThatThrownBy(() -> options().maxLogBytes(0)).hasMessage("maxLogBytes=0, must be >= 1");
    assertThatThrownBy(() ->
            options().members(Collections.nCopies(100, "a=b:1").toArray(String[]::new)).build())
        .hasMessageEndingWith("must be from 1 to 99 members");
    assertThatThrownBy(() -> RaftNode.builder().members(members).build())
        .hasMessageStartingWith("name=null, must be one of");
    assertThatThrownBy(() -> options().members("=host:1").build())
        .hasMessageStartingWith("member==host:1");
    assertThatThrownBy(() -> options().members("a=host:x").build())
        .hasMessageStartingWith("member=a=host:x");
    assertThatThrownBy(() -> options().members("a=host:70000").build())
        .hasMessageStartingWith("member=a=host:70000");
    assertThatThrownBy(() -> options().members("a=host:0").build())
        .hasMessageStartingWith("member=a=host:0");
    assertThatThrownBy(() -> options().members("a=:1").build())
        .hasMessageStartingWith("member=a=:1");
  }
}
