package io.ashlar.examples.filesystem;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Load;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Kills two chunk servers and then the master's leader, while clients write and read files. */
final class BreakIt {
  private static final String FOLDER = "/break/";

  /**
   * The counts of a run.
   *
   * @param endangered the chunks that had lost a replica
   * @param badFiles reads, during or after the faults, that failed or returned other bytes
   */
  record Result(
      int files, int chunks, long endangered, double repairSeconds, long reads, long badFiles) {}

  private final Deployment deployment;
  private final Client client;
  private final int maxBytes;
  private final List<Long> seeds = new CopyOnWriteArrayList<>();
  private final LongAdder reads = new LongAdder();
  private final LongAdder badFiles = new LongAdder();

  BreakIt(Deployment deployment, Settings settings) {
    this.deployment = deployment;
    client = deployment.client;
    maxBytes = settings.number("FILE_KIB", 8_192, 65_536) << 10;
  }

  Result run(Launcher launcher, Consumer<String> progress) throws IOException {
    for (int i = 0; i < 10; i++) {
      write();
    }
    Chunk first = chunks().get(0);
    List<String> victims = deployment.holders(first).subList(0, 2);
    String leader;
    long endangered;
    double seconds;
    try (Load writer = new Load(1, Duration.ofMillis(500), this::write);
        Load reader = new Load(1, Duration.ofMillis(100), this::readOne)) {
      endangered =
          chunks().stream()
              .filter(chunk -> !Collections.disjoint(deployment.holders(chunk), victims))
              .count();
      long start = System.nanoTime();
      launcher.kill(victims.toArray(String[]::new));
      progress.accept(
          "kill -9 " + victims + ": " + endangered + " chunks lose replicas, some two of three");
      seeds.forEach(this::read);
      leader = client.leader();
      launcher.kill(leader);
      progress.accept("kill -9 " + leader + ", the leader of the masters");
      Waits.until("all chunks have three replicas", () -> isRepaired(launcher));
      seconds = Waits.secondsSince(start);
      writer.awaitSteps(1);
      reader.awaitSteps(1);
    }
    seeds.forEach(this::read);
    Result result =
        new Result(seeds.size(), chunks().size(), endangered, seconds, reads.sum(), badFiles.sum());
    for (long seed : seeds) {
      client.remove(FOLDER + seed);
    }
    return result;
  }

  /** Checks the disks as well as the master. */
  private boolean isRepaired(Launcher launcher) {
    return chunks().stream()
        .allMatch(chunk ->
            deployment.holders(chunk).stream()
                    .filter(name ->
                        launcher.isAlive(name) && Files.exists(deployment.fileOf(name, chunk)))
                    .count()
                == Chunk.REPLICAS);
  }

  private List<Chunk> chunks() {
    try {
      List<Chunk> chunks = new ArrayList<>();
      for (long seed : seeds) {
        chunks.addAll(client.chunksOf(FOLDER + seed));
      }
      return chunks;
    } catch (NoSuchFileException e) {
      throw new IllegalStateException("an acknowledged file is lost", e);
    }
  }

  private byte[] content(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    byte[] bytes = new byte[1 + random.nextInt(maxBytes)];
    random.nextBytes(bytes);
    return bytes;
  }

  private void write() throws IOException {
    long seed = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
    client.put(FOLDER + seed, new ByteArrayInputStream(content(seed)));
    seeds.add(seed);
  }

  private void readOne() {
    read(seeds.get(ThreadLocalRandom.current().nextInt(seeds.size())));
  }

  private void read(long seed) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    reads.increment();
    try {
      client.get(FOLDER + seed, bytes);
      badFiles.add(Arrays.equals(bytes.toByteArray(), content(seed)) ? 0 : 1);
    } catch (IOException e) {
      badFiles.increment();
    }
  }
}
