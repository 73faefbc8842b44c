package io.ashlar.benchmarks.kv;

import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The base of benchmarks in which a client calls a cluster. Each node is a process of its own. It
 * keeps its data in memory, unless the benchmark says otherwise.
 *
 * <p>All processes share the cores of one machine, and there is no network delay, so the results
 * must not be used to size a real cluster. Hazelcast's documentation recommends the {@code --add}
 * flags.
 */
@Warmup(iterations = 12, time = 5) // On two slow cores, Hazelcast still gets faster after 50 s.
@Measurement(iterations = 4, time = 1)
@Fork(
    value = 1,
    jvmArgs = {
      "-Xms512m",
      "-Xmx512m",
      "--add-modules=java.se",
      "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
      "--add-opens=java.base/java.lang=ALL-UNNAMED",
      "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
      "--add-opens=java.management/sun.management=ALL-UNNAMED",
      "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED"
    })
@SuppressWarnings("NullAway.Init") // JMH calls the setup methods, which start the nodes.
public abstract class ClusterBenchmark {
  private ServerProcesses servers;

  /** Starts the nodes of a library, and returns their ports. */
  final List<Integer> startNodes(String library, int count) {
    List<Integer> ports = Stream.generate(FreePorts::next).limit(count).toList();
    List<List<String>> arguments = new ArrayList<>();
    for (int index = 0; index < ports.size(); index++) {
      List<String> words = new ArrayList<>(List.of(library, Integer.toString(index)));
      ports.forEach(port -> words.add(port.toString()));
      arguments.add(words);
    }
    servers = ServerProcesses.start(Node.class, arguments);
    return ports;
  }

  final void stopNodes() throws IOException {
    servers.close();
  }

  /** The process of one node. */
  static final class Node {
    private Node() {}

    /** The arguments are the library, the node's index and all ports. */
    public static void main(String[] arguments) throws Exception {
      int index = Integer.parseInt(arguments[1]);
      List<Integer> ports = Stream.of(arguments).skip(2).map(Integer::valueOf).toList();
      ServerProcesses.serve(() -> ReplicatedStore.of(arguments[0]).serve(index, ports));
    }
  }
}
