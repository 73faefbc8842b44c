package io.ashlar.benchmarks.suites.raft;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import io.ashlar.benchmarks.harness.loop.OpenLoop;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.RaftClient;
import io.ashlar.resilience.Deadline;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Replaces a follower with a large state while an outside client writes at half of the maximum
 * rate. Writes start on a schedule, so a stall counts for each write that it delays.
 */
public final class Replacement implements Counting {
  static final String TIME = "time";
  static final String RATIO = "p99-ratio";
  static final String STEADY = "p99-steady";
  static final String LOAD = "load";

  private static final int VALUE_BYTES = 4_096;
  private static final int HOT_KEYS = 100_000;

  private final long keys;
  private final Duration phase;
  private final SplittableRandom random = new SplittableRandom(1);
  private final AtomicLong writes = new AtomicLong();

  /** Called by name. */
  public Replacement() {
    this(1L << 30, Duration.ofSeconds(4));
  }

  Replacement(long stateBytes, Duration phase) {
    this.keys = stateBytes / VALUE_BYTES;
    this.phase = phase;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    int[] ports = Ports.free(4);
    String[] all =
        IntStream.range(0, 4)
            .mapToObj(i -> "m" + i + "=localhost:" + ports[i])
            .toArray(String[]::new);
    String[] founders = Arrays.copyOf(all, 3);
    List<ChildJvm> processes = new ArrayList<>();
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      prepare(folder.path());
      for (String member : all) {
        processes.add(
            ServingMember.start(
                member, processes.size() < 3 ? founders : all, folder.path(), "store"));
      }
      processes.forEach(process -> process.awaitAcknowledged(1));
      try (RaftClient client = RaftClient.connect(io.ashlar.network.Cluster.ofClient(founders))) {
        return measure(client, processes.subList(0, 3), all[3]);
      } finally {
        processes.forEach(ChildJvm::close);
      }
    }
  }

  /** The founders begin with equal stores of incompressible values. */
  private void prepare(Path folder) {
    try (LsmStore store = LsmStore.open(folder.resolve("seed"))) {
      byte[] value = new byte[VALUE_BYTES];
      for (long key = 0; key < keys; key++) {
        random.nextBytes(value);
        store.put(key(key), value);
      }
      for (int member = 0; member < 3; member++) {
        store.checkpoint(Files.createDirectories(folder.resolve("m" + member)).resolve("store"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private CompletableFuture<Long> write(RaftClient client) {
    long key = keys + writes.getAndIncrement() % HOT_KEYS;
    return client
        .callAsync(Arrays.copyOf(key(key), Cluster.COMMAND_BYTES))
        .thenApply(result -> key);
  }

  private Map<String, Double> measure(
      RaftClient client, List<ChildJvm> founders, String successor) {
    ClosedLoop.Calls request = Cluster.calls(callback -> Puts.report(write(client), callback));
    // The leader must have forgotten its first entries, or it would send no snapshot.
    do {
      double unused = ClosedLoop.rate(request, 256, phase.multipliedBy(4));
    } while (writes.get() < 30_000);
    double load = ClosedLoop.rate(request, 256, phase.dividedBy(2)) / 2;
    founders.forEach(process -> process.send(""));
    founders.forEach(process -> process.awaitAcknowledged(2));
    Deadline end = Deadline.after(phase);
    long steady = p99(client, load, end::hasPassed);
    String follower =
        client.members().stream()
            .filter(member -> member.role() == GroupMember.Role.FOLLOWER)
            .findFirst()
            .orElseThrow()
            .name();

    long begin = System.nanoTime();
    CompletableFuture<Long> replaced =
        client
            .changeAsync(MembershipChange.replace(follower, successor))
            .thenApply(done -> System.nanoTime() - begin);
    long during = p99(client, load, replaced::isDone);

    client.transferLeadership("m3");
    if (client.query(key(keys - 1)).length != VALUE_BYTES) {
      throw new AssertionError("the new member lacks the state");
    }
    return Map.of(
        TIME,
        replaced.join() / 1e9,
        RATIO,
        (double) during / steady,
        STEADY,
        steady / 1e3,
        LOAD,
        load);
  }

  private long p99(RaftClient client, double perSecond, BooleanSupplier isOver) {
    // Fixed pauses, so that this thread does not wake up for each write.
    return new OpenLoop(perSecond, nanos -> LockSupport.parkNanos(500_000))
        .latencies(count -> !isOver.getAsBoolean(), () -> write(client))
        .getValueAtPercentile(99);
  }
}
