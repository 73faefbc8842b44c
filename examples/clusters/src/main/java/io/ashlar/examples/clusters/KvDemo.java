package io.ashlar.examples.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.KvClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;

/**
 * Injects faults and membership changes into a cluster under load, and prints how long each step
 * took and what it cost.
 */
record KvDemo(KvCluster processes, PrintWriter out) {
  /** A step of the demonstration. */
  private interface Step {
    void run() throws IOException;
  }

  public static void main(String[] arguments) throws IOException {
    boolean isIntact;
    try (KvCluster processes = new KvCluster(3)) {
      isIntact = new KvDemo(processes, new PrintWriter(System.out, true, UTF_8)).run();
    }
    System.exit(isIntact ? 0 : 1);
  }

  /** Returns whether nothing was lost or revived. */
  boolean run() throws IOException {
    KvClient client = processes.client;
    out.println("Starting n1, n2 and n3, and a client that reads, writes and deletes 5,000 keys.");
    processes.await(ClusterStatus::isHealthy);
    try (KvLoad load = new KvLoad(client)) {
      out.printf(
          Locale.ROOT,
          "%-28s %8s %13s %13s %7s %5s %8s%n",
          "step",
          "took",
          "longest call",
          "acknowledged",
          "failed",
          "lost",
          "revived");
      step(
          load,
          "kill -9 n2, start it",
          () -> {
            processes.kill("n2");
            processes.start("n2");
          });
      step(
          load,
          "n3 returns without its disk",
          () -> {
            processes.kill("n3");
            processes.wipe("n3");
            processes.start("n3");
          });
      step(load, "n4 joins", () -> client.join(processes.member(processes.startNew())));
      step(
          load,
          "n1 leaves",
          () -> {
            client.leave("n1");
            processes.retire("n1");
          });
      out.println(client.status());
      KvLoad.Counts counts = load.verify();
      return counts.lost() + counts.revived() == 0;
    }
  }

  private void step(KvLoad load, String title, Step step) throws IOException {
    load.takeLongestCall();
    long start = System.nanoTime();
    step.run();
    processes.await(ClusterStatus::isHealthy);
    double seconds = (System.nanoTime() - start) / 1e9;
    long longest = load.takeLongestCall().toMillis();
    KvLoad.Counts counts = load.verify();
    out.printf(
        Locale.ROOT,
        "%-28s %6.1f s %10d ms %,13d %7d %5d %8d%n",
        title,
        seconds,
        longest,
        counts.acknowledged(),
        counts.failed(),
        counts.lost(),
        counts.revived());
  }
}
