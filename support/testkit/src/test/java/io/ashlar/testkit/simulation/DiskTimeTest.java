package io.ashlar.testkit.simulation;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskTimeTest {
  private static final Duration MILLI = Duration.ofMillis(1);
  private static final Duration FORCE = Duration.ofMillis(10);

  private final Simulation simulation =
      Simulation.builder(1).disk(new StrictDisk()).diskTime(Latency.constant(FORCE)).build();
  private final List<String> events = new ArrayList<>();

  /** After a power loss, only synced data are left. */
  private static final class StrictDisk implements NodeDisk {
    @Override
    public FileSystem create(String node) {
      return CrashFileSystem.create();
    }

    @Override
    public FileSystem afterCrash(FileSystem before, CrashKind kind, RandomGenerator random) {
      return ((CrashFileSystem) before).crash(CrashPolicy.LOSE_UNSYNCED, random);
    }
  }

  DiskTimeTest() {
    simulation
        .network()
        .conditions(LinkConditions.ofDefaults().withLatency(Latency.constant(MILLI)));
    simulation.addNode("client", node -> node.onMessage((from, message) -> event("reply")));
  }

  private void event(String what) {
    events.add(what + " at " + simulation.elapsed().toMillis());
  }

  /** Adds a server that writes a byte, replies, fsyncs and replies once more. */
  private SimulatedNode server() {
    SimulatedNode server =
        simulation.addNode(
            "server",
            node -> {
              FileChannel file = open(node);
              node.onMessage((from, message) -> {
                event("request");
                write(file, message);
                node.send(from, message);
                force(file);
                node.send(from, message);
              });
            });
    simulation.runFor(Duration.ofMillis(100));
    events.clear();
    return server;
  }

  private static FileChannel open(SimulatedNode node) throws IOException {
    Path root = node.fileSystem().getPath("/");
    FileChannel file = FileChannel.open(root.resolve("file"), CREATE, WRITE);
    try (FileChannel names = FileChannel.open(root)) {
      names.force(true);
    }
    return file;
  }

  private static void write(FileChannel file, byte[] bytes) {
    try {
      file.write(ByteBuffer.wrap(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void force(FileChannel file) {
    try {
      file.force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long size(SimulatedNode node) throws IOException {
    return Files.size(node.fileSystem().getPath("/file"));
  }

  @Test
  void aForceTakesTimeInWhichOtherMessagesWait() {
    server();
    simulation.node("client").send("server", new byte[1]);
    simulation.node("client").send("server", new byte[1]);
    simulation.runFor(Duration.ofMillis(100));

    // A write takes a hundredth of an fsync, so that 0.1 ms are rounded away here.
    assertThat(events)
        .containsExactly(
            "request at 101",
            "reply at 102",
            "request at 111",
            "reply at 112",
            "reply at 112",
            "reply at 122");
  }

  @Test
  void thePowerFailsDuringAForce() throws IOException {
    SimulatedNode server = server();
    simulation.faults().budget(FaultBudget.ofQuorum(3));
    simulation
        .faults()
        .plan(
            new PlannedFault(
                FaultKind.POWER_LOSS, Duration.ofMillis(105), MILLI, List.of("server"), 0));
    simulation.node("client").send("server", new byte[1]);
    simulation.runFor(Duration.ofMillis(100));

    assertThat(events).containsExactly("request at 101", "reply at 102");
    assertThat(size(server)).isZero();
    assertThat(server.incarnations()).isEqualTo(2);
    assertThat(simulation.trace().notes(4))
        .anySatisfy(note -> assertThat(note).startsWith("0.105000000s  server crashed"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void thePowerFailsAtTheGivenOperation(long operation) throws IOException {
    SimulatedNode server = server();
    simulation.faults().budget(FaultBudget.ofQuorum(3));
    simulation
        .faults()
        .plan(
            new PlannedFault(
                FaultKind.POWER_LOSS_AT_OPERATION,
                Duration.ofMillis(100),
                Duration.ofMinutes(1),
                List.of("server"),
                operation));
    for (int i = 0; i < 3; i++) {
      simulation.node("client").send("server", new byte[1]);
    }
    simulation.runFor(Duration.ofMillis(100));

    assertThat(server.isUp()).isFalse();
    assertThat(size(server)).as("two operations for each byte").isEqualTo((operation - 1) / 2);
    assertThat(simulation.faults().applied()).hasSize(1);
  }

  /** The power of a database fails while its log thread is at work and its main thread replies. */
  @Test
  void aCrashLosesAPendingBackgroundTaskAndItsUnsyncedWrites() throws IOException {
    SimulatedNode server =
        simulation.addNode(
            "server",
            node -> {
              FileChannel file = open(node);
              node.onMessage((from, message) -> {
                write(file, message);
                node.executor("log")
                    .execute(() -> {
                      force(file);
                      event("forced");
                    });
                node.send(from, message);
              });
            });
    simulation.runFor(Duration.ofMillis(100));
    simulation.node("client").send("server", new byte[1]);
    simulation.runFor(Duration.ofMillis(20));
    simulation.node("client").send("server", new byte[1]);
    simulation.runFor(Duration.ofMillis(5));
    server.crash(CrashKind.POWER_LOSS);

    assertThat(events).containsExactly("reply at 102", "forced at 111", "reply at 122");
    assertThat(size(server)).isEqualTo(1);
  }

  @Test
  void tasksOfABackgroundThreadRunInOrderAndOneAtATime() {
    SimulatedNode node = simulation.addNode("server", started -> {});
    ScheduledExecutorService log = node.executor("log");
    assertThat(node.executor("log")).isSameAs(log);
    for (String task : List.of("first", "second")) {
      log.execute(() -> event(task));
    }
    log.execute(log::shutdownNow);
    log.execute(() -> event("never"));
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(events).containsExactly("first at 10", "second at 20");
    assertThat(log.isTerminated()).isTrue();
    node.crash(CrashKind.PROCESS_KILL);
    node.executor("other").execute(() -> event("dead"));
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(events).hasSize(2);
  }

  @Test
  void theMonotonicClockOfANodeNeverGoesBack() {
    List<Long> readings = new ArrayList<>();
    simulation.addNode(
        "server",
        node -> {
          FileChannel file = open(node);
          node.executor("log")
              .scheduleAtFixedRate(
                  () -> {
                    write(file, new byte[1]);
                    force(file);
                    force(file);
                    readings.add(node.clock().nanoTime());
                  },
                  1,
                  1,
                  TimeUnit.MILLISECONDS);
          node.executor()
              .scheduleAtFixedRate(
                  () -> readings.add(node.clock().nanoTime()), 1, 1, TimeUnit.MILLISECONDS);
        });
    simulation.runFor(Duration.ofMillis(200));

    assertThat(readings).hasSizeGreaterThan(150).isSorted();
  }

  /** A blackout strikes all nodes at one time, and the others work until then. */
  @Test
  void aBlackoutStrikesInTheMiddleOfAnOperation() throws IOException {
    SimulatedNode server = server();
    simulation
        .faults()
        .plan(
            new PlannedFault(
                FaultKind.BLACKOUT, Duration.ofMillis(100), MILLI, List.of("server", "client"), 2));
    simulation.node("client").send("server", new byte[1]);
    simulation.runFor(Duration.ofMillis(100));

    assertThat(simulation.nodes()).allMatch(node -> node.isUp() && node.incarnations() == 2);
    assertThat(size(server)).isZero();
    List<String> crashes =
        simulation.trace().notes(20).stream().filter(note -> note.contains("crashed")).toList();
    assertThat(crashes).hasSize(2);
    assertThat(crashes.get(0).substring(0, 12)).isEqualTo(crashes.get(1).substring(0, 12));
  }

  @Test
  void aDiskWithoutDurationsTakesNoTime() {
    Simulation fast =
        Simulation.builder(1)
            .disk(node -> CrashFileSystem.create())
            .diskTime(Latency.constant(Duration.ZERO))
            .build();
    fast.addNode("server", node -> force(open(node)));

    assertThat(fast.runUntilIdle(Duration.ZERO)).isTrue();
  }

  /** If the disk took no time, both bugs would pass all seeds. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJournalThatAcknowledgesBeforeItForcesIsFound(boolean inBackground) {
    SimulationCheck check =
        SimulationCheck.of(world -> journal(world, inBackground))
            .withOptions(options -> options.disk(node -> CrashFileSystem.create()));

    assertThat(List.of(1L, 2L, 3L, 4L, 5L)).anyMatch(seed -> !check.run(seed).passed());
  }

  private static void journal(Simulation world, boolean inBackground) throws IOException {
    TreeSet<Integer> acknowledged = new TreeSet<>();
    SimulatedNode journal =
        world.addNode(
            "journal",
            node -> {
              FileChannel log = open(node);
              node.onMessage((from, message) -> {
                try {
                  log.write(ByteBuffer.wrap(message), ByteBuffer.wrap(message).getInt() * 4L);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
                if (inBackground) {
                  node.executor().execute(() -> force(log));
                  node.send(from, message);
                } else {
                  node.send(from, message);
                  force(log);
                }
              });
            });
    world.addNode(
        "client",
        node -> {
          int[] next = {1};
          node.onMessage((from, message) -> acknowledged.add(ByteBuffer.wrap(message).getInt()));
          node.executor()
              .scheduleAtFixedRate(
                  () -> node.send("journal", ByteBuffer.allocate(4).putInt(next[0]++).array()),
                  1,
                  3,
                  TimeUnit.MILLISECONDS);
        });
    world.faults().targets(List.of("journal")).budget(FaultBudget.ofQuorum(3));
    world
        .faults()
        .unleash(
            new Swarm(
                LinkConditions.ofDefaults(), Map.of(FaultKind.POWER_LOSS, Duration.ofMillis(300))),
            Duration.ofSeconds(10));
    world.runFor(Duration.ofSeconds(10));
    world.faults().cease();

    ByteBuffer disk = ByteBuffer.wrap(Files.readAllBytes(journal.fileSystem().getPath("/file")));
    for (int number : acknowledged) {
      assertThat(disk.limit() >= 4 * number + 4 && disk.getInt(4 * number) == number)
          .as("acknowledged write %d", number)
          .isTrue();
    }
  }

  /** The same value on every JDK: disk times, crashes within operations and their images. */
  @Test
  @Tag("jdk")
  void theTraceOfASeedWithDisksIsTheSameOnEveryJdk() {
    SimulationCheck check =
        SimulationCheck.of(world ->
                ReplicatedRegisterTest.staysLinearizable(
                    world, ReplicatedRegister.Bug.NONE, Duration.ofSeconds(20)))
            .withOptions(options -> options.disk(node -> CrashFileSystem.create()));
    long hash = 17;
    for (long seed = 1; seed <= 5; seed++) {
      SimulationResult result = check.run(seed);
      assertThat(result.failure()).isNull();
      hash = hash * 31 + result.traceHash();
    }

    assertThat(Long.toHexString(hash)).isEqualTo("58bdd0baff263357");
  }
}
