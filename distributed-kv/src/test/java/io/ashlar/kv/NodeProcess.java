package io.ashlar.kv;

import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A node with default options in a child process, which prints a line once it serves. */
final class NodeProcess {
  private NodeProcess() {}

  static ChildJvm start(String name, String members, Path parent) {
    return ChildJvm.builder(NodeProcess.class)
        .jvmArguments("-Xmx512m", "-XX:+ExitOnOutOfMemoryError")
        .arguments(name, members, parent.resolve(name).toString())
        .timeLimit(Duration.ofMinutes(15))
        .start();
  }

  static String members(String... names) {
    return Stream.of(names)
        .map(name -> name + "=" + LocalCluster.freeAddress())
        .collect(Collectors.joining(","));
  }

  /** Returns the bytes that a process has read from files and sockets. Needs Linux. */
  static long bytesRead(ChildJvm process) {
    try {
      String line = Files.readAllLines(Path.of("/proc/" + process.pid() + "/io")).get(0);
      return Long.parseLong(line.substring("rchar: ".length()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    PrintStream console = System.out;
    System.setOut(System.err); // Log lines are not acknowledgements.
    Cluster cluster =
        Cluster.of(arguments[0], arguments[1]).withBootstrap().withDirectory(Path.of(arguments[2]));
    KvNode node = KvNode.builder(cluster).serveClients().build();
    await().forever().until(node::isReadable);
    console.println("serving");
    Thread.currentThread().join();
  }
}
