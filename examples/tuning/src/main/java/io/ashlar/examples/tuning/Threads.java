package io.ashlar.examples.tuning;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The load generator for machines without {@code wrk}. It runs in the service's JVM, so its garbage
 * also appears in the GC log.
 */
final class Threads implements Load {
  static {
    System.setProperty("http.maxConnections", "64");
  }

  @Override
  public double run(URI service, int customers, int connections, Duration time) {
    long start = System.nanoTime();
    List<CompletableFuture<LongStream>> clients =
        Stream.generate(() ->
                CompletableFuture.supplyAsync(
                    () -> request(service, customers, start + time.toNanos()),
                    task -> new Thread(task).start()))
            .limit(connections)
            .toList();
    long[] nanos = clients.stream().flatMapToLong(CompletableFuture::join).sorted().toArray();
    return nanos[(int) (0.99 * nanos.length)] / 1e6;
  }

  private static LongStream request(URI service, int customers, long end) {
    LongStream.Builder latencies = LongStream.builder();
    do {
      long begin = System.nanoTime();
      try (InputStream page =
          service
              .resolve("" + ThreadLocalRandom.current().nextInt(customers))
              .toURL()
              .openStream()) {
        page.transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      latencies.add(System.nanoTime() - begin);
    } while (System.nanoTime() - end < 0);
    return latencies.build();
  }

  @Override
  public String toString() {
    return "threads in the same JVM (install wrk for a lighter load)";
  }
}
