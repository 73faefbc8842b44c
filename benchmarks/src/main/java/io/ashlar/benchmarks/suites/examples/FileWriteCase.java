package io.ashlar.benchmarks.suites.examples;

import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Stores a file with three replicas, and writes three plain files of its size right afterwards. */
final class FileWriteCase extends ExampleCase {
  private static final int MEBIBYTES = 256;

  FileWriteCase(Path folder) {
    super(folder);
  }

  @Override
  public String name() {
    return "file-write";
  }

  @Override
  public String title() {
    return "put of 256 MiB with three synced replicas, and three plain files written and synced concurrently";
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.higherIsBetter("share-of-disk", "share"),
        Metric.higherIsBetter("rate", "MiB/s"),
        Metric.higherIsBetter("disk", "MiB/s"),
        ExamplesSuite.START);
  }

  @Override
  Map<String, Double> run(Subject subject, Session session) throws IOException {
    // In the folder for temporary files, as the example's disks are.
    List<Path> files = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      files.add(Files.createTempFile("ashlar-bench", null));
    }
    try {
      Path small = Files.writeString(files.get(3), "hello");
      Path large = files.get(4);
      writeAndSync(large);
      try (Prompt system = start(session, Map.of())) {
        Object unused = system.type("put " + small + " /small").await("stored");
        double start = system.secondsSinceStart();
        for (int run = 0; run < 2; run++) {
          unused = system.type("put " + large + " /warm-up-" + run).await("stored");
        }
        long begin = System.nanoTime();
        unused = system.type("put " + large + " /large").await("stored");
        double rate = MEBIBYTES / secondsSince(begin);

        begin = System.nanoTime();
        files.subList(0, 3).stream()
            .map(file ->
                CompletableFuture.runAsync(
                    () -> writeAndSync(file), task -> new Thread(task).start()))
            .toList()
            .forEach(CompletableFuture::join);
        double disk = MEBIBYTES / secondsSince(begin);
        return Map.of("share-of-disk", rate / disk, "rate", rate, "disk", disk, "start", start);
      }
    } finally {
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }

  private static void writeAndSync(Path file) {
    byte[] random = new byte[1 << 20];
    ThreadLocalRandom.current().nextBytes(random);
    ByteBuffer block = ByteBuffer.allocateDirect(random.length).put(random);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (int i = 0; i < MEBIBYTES; i++) {
        for (block.clear(); block.hasRemaining(); ) {
          channel.write(block);
        }
      }
      channel.force(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
