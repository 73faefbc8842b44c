package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/** Members in one process, connected over TCP, each with a list of texts as its state. */
public final class TestCluster implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final Path directory;
  private final String[] members;
  private final Map<String, RaftNode> nodes = new TreeMap<>();
  private final Map<String, Texts> texts = new TreeMap<>();

  public TestCluster(Path directory, String... names) {
    this.directory = directory;
    this.members = LocalMembers.members(names);
  }

  /** Creates a cluster and starts all members. */
  public static TestCluster started(Path directory, String... names) {
    TestCluster cluster = new TestCluster(directory, names);
    for (String name : names) {
      cluster.start(name);
    }
    return cluster;
  }

  RaftNode start(String name) {
    return start(name, options -> options);
  }

  RaftNode startIn(String name, UnaryOperator<Cluster> cluster) {
    return start(name, cluster, options -> options);
  }

  public RaftNode start(String name, UnaryOperator<RaftNodeBuilder> change) {
    return start(name, cluster -> cluster, change);
  }

  RaftNode start(
      String name, UnaryOperator<Cluster> cluster, UnaryOperator<RaftNodeBuilder> change) {
    Texts applied = new Texts();
    RaftNodeBuilder options =
        RaftNode.builder(
                cluster.apply(
                    Cluster.of(name, members)
                        .withBootstrap()
                        .withDirectory(directory.resolve(name))))
            .stateMachine(applied);
    RaftNode node = change.apply(options).build();
    nodes.put(name, node);
    texts.put(name, applied);
    return node;
  }

  public String[] members() {
    return members;
  }

  public RaftNode node(String name) {
    return nodes.get(name);
  }

  /** Returns what the state machine of a member has applied since its start. */
  List<String> texts(String name) {
    return texts.get(name).texts;
  }

  public void stop(String name) {
    nodes.remove(name).close();
  }

  /** Waits until a running member leads. */
  public RaftNode awaitLeader() {
    Awaitility.await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> leader().isPresent());
    return leader().orElseThrow();
  }

  private Optional<RaftNode> leader() {
    return nodes.values().stream()
        .filter(node -> node.leadership().token().isPresent())
        .findFirst();
  }

  /** Proposes a text until it is committed. Only for clusters in which no outcome is unknown. */
  ProposalResult.Committed write(String text) {
    while (true) {
      ProposalResult result = result(awaitLeader().proposeAsync(text.getBytes(UTF_8)));
      if (result instanceof ProposalResult.Committed committed) {
        return committed;
      }
    }
  }

  /** Waits for a result, but not indefinitely. */
  public static <T> T result(CompletableFuture<T> future) {
    return future.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    nodes.values().forEach(RaftNode::close);
  }

  /** A list of texts. */
  public static final class Texts implements StateMachine {
    final List<String> texts = Collections.synchronizedList(new ArrayList<>());

    @Override
    public byte[] apply(long index, byte[] command) {
      texts.add(new String(command, UTF_8));
      return (texts.size() + " texts").getBytes(UTF_8);
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      List<String> copy = List.copyOf(texts);
      return () -> Files.write(folder.resolve("texts"), copy);
    }

    @Override
    public void restore(Path folder) throws IOException {
      texts.clear();
      texts.addAll(Files.readAllLines(folder.resolve("texts")));
    }
  }
}
