package io.ashlar.examples.clusters;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.ashlar.examples.launcher.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures how long the writes of a client stall when the leader fails, in Ashlar and in etcd. The
 * client writes in a closed loop, and the pause is the longest time between two acknowledgements.
 */
public final class FailoverComparison {
  private static final String IN_NAMESPACE = "--in-namespace";
  private static final String DEFAULT_TRIALS = "11";

  private enum Fault {
    KILLED,
    SUSPENDED,
    CUT_OFF
  }

  private final Hosts hosts;
  private final Contender contender;
  private final Path folder;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile boolean isWriting = true;

  private FailoverComparison(Hosts hosts, Contender contender, Path folder) {
    this.hosts = hosts;
    this.contender = contender;
    this.folder = folder;
  }

  /**
   * Prints a table.
   *
   * @param arguments nothing, or the number of trials for each fault
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    String trials = arguments.length == 0 ? DEFAULT_TRIALS : arguments[0];
    if (!trials.matches("[1-9]\\d{0,3}")) {
      System.err.println("Usage: failover [TRIALS]");
      System.exit(2);
    } else if (!List.of(arguments).contains(IN_NAMESPACE)) {
      List<String> command = new ArrayList<>(Hosts.UNSHARE);
      command.addAll(java(FailoverComparison.class, trials, IN_NAMESPACE));
      System.exit(new ProcessBuilder(command).inheritIO().start().waitFor());
    }
    // The system's temporary folder may be in memory, where an fsync costs nothing.
    Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
    Path folder = Files.createTempDirectory(target, "failover");
    try (Hosts hosts = new Hosts()) {
      System.out.println(
          "| system | the leader is | median pause | shortest | longest | failed writes |");
      System.out.println("|---|---|--:|--:|--:|--:|");
      new FailoverComparison(hosts, new AshlarContender(), folder).run(Integer.parseInt(trials));
      if (Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
          .anyMatch(path -> Files.isExecutable(Path.of(path, "etcd")))) {
        new FailoverComparison(hosts, new EtcdContender(), folder).run(Integer.parseInt(trials));
      } else {
        System.out.println("etcd is not on the PATH. In Debian, its package is etcd-server.");
      }
    } finally {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** Returns the command line of another JVM with the same class path. */
  static List<String> java(Class<?> main, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return Stream.concat(
            Stream.of(
                java, "-Xmx256m", "-cp", System.getProperty("java.class.path"), main.getName()),
            Stream.of(arguments))
        .toList();
  }

  private void run(int trials) throws IOException, InterruptedException {
    Thread writer = new Thread(this::write, "writer");
    writer.setDaemon(true);
    try (contender) {
      for (int host = 0; host < Hosts.COUNT; host++) {
        start(host);
      }
      awaitLeader();
      writer.start();
      for (Fault fault : Fault.values()) {
        long failedBefore = failed.get();
        List<Long> millis = new ArrayList<>();
        while (millis.size() < trials) {
          millis.add(pauseAfter(fault) / 1_000_000);
        }
        millis.sort(null);
        System.out.printf(
            Locale.ROOT,
            "| %s | %s | %,d ms | %,d ms | %,d ms | %d |%n",
            contender.name(),
            fault.name().toLowerCase(Locale.ROOT).replace('_', ' '),
            millis.get(trials / 2),
            millis.get(0),
            millis.get(trials - 1),
            failed.get() - failedBefore);
      }
      isWriting = false;
      writer.join();
    } finally {
      hosts.close();
    }
  }

  private void start(int host) throws IOException {
    Path directory = folder.resolve(contender.name() + host);
    hosts.start(host, contender.command(host, directory), Path.of(directory + ".log"));
  }

  private void write() {
    for (long last = System.nanoTime(); isWriting; LockSupport.parkNanos(1_000_000)) {
      if (contender.write()) {
        long now = System.nanoTime();
        longestNanos.accumulateAndGet(now - last, Math::max);
        last = now;
        acknowledged.incrementAndGet();
      } else {
        failed.incrementAndGet();
      }
    }
  }

  private int awaitLeader() {
    OptionalInt[] leader = {OptionalInt.empty()};
    Waits.until(
        "all members follow one leader",
        () -> {
          leader[0] = contender.undisputedLeader();
          return leader[0].isPresent();
        });
    return leader[0].getAsInt();
  }

  /** Returns the pause in nanoseconds, and ends the fault. */
  private long pauseAfter(Fault fault) throws IOException, InterruptedException {
    awaitLeader();
    // Sleep for a random time, so that the fault can hit any point of the heartbeat interval.
    Thread.sleep(ThreadLocalRandom.current().nextInt(1_000, 1_200));
    int leader = awaitLeader();
    longestNanos.set(0);
    switch (fault) {
      case KILLED -> hosts.kill(leader);
      case SUSPENDED -> hosts.signal(leader, "STOP");
      case CUT_OFF -> hosts.cutOff(leader);
    }
    long goal = acknowledged.get() + 10;
    Waits.until("writes succeed again", () -> acknowledged.get() >= goal);
    long pause = longestNanos.get();
    switch (fault) {
      case KILLED -> start(leader);
      case SUSPENDED -> hosts.signal(leader, "CONT");
      case CUT_OFF -> hosts.reconnect(leader);
    }
    return pause;
  }
}
