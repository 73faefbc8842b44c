package io.ashlar.benchmarks.suites.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** Clients that lock and unlock one lock in a closed loop. Fails if two hold it together. */
abstract class Locking extends Workload {
  private static final Duration MEASURED = Duration.ofSeconds(2);

  private final int clients;
  private final AtomicBoolean isHeld = new AtomicBoolean();

  Locking(int clients) {
    this.clients = clients;
  }

  /** One client. */
  public static final class Alone extends Locking {
    public Alone() {
      super(1);
    }
  }

  /** 64 clients. */
  public static final class Contended extends Locking {
    public Contended() {
      super(64);
    }
  }

  @Override
  Map<String, Double> run(Backend backend) throws Exception {
    String name = UUID.randomUUID().toString();
    List<Backend.Mutex> mutexes =
        IntStream.range(0, clients).mapToObj(client -> backend.mutex(client, name)).toList();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Backend.Mutex mutex : mutexes) {
        mutex.acquire().call().close(); // waits until it is connected
      }
      boolean isCompared = backend instanceof Backend.Raft || backend instanceof CuratorMutex;
      long begin =
          System.nanoTime()
              + Servers.warmUp(kind(backend), Duration.ofSeconds(isCompared ? 30 : 3)).toNanos();
      List<Long> nanos = new ArrayList<>();
      for (Future<List<Long>> client :
          mutexes.stream().map(mutex -> threads.submit(() -> loop(mutex, begin))).toList()) {
        nanos.addAll(client.get());
      }
      double rate = (double) nanos.size() / MEASURED.toSeconds();
      return clients > 1
          ? Map.of("rate", rate)
          : Map.of("rate", rate, "p50", percentile(nanos, 0.5), "p99", percentile(nanos, 0.99));
    } finally {
      mutexes.forEach(mutex -> threads.execute(mutex.disconnect()));
      threads.shutdown();
    }
  }

  /** Returns the durations of the cycles that end within the measured time. */
  private List<Long> loop(Backend.Mutex mutex, long begin) throws Exception {
    List<Long> nanos = new ArrayList<>();
    for (long start = System.nanoTime(); ; ) {
      AutoCloseable release = mutex.acquire().call();
      if (isHeld.getAndSet(true)) {
        throw new IllegalStateException("two clients hold the lock");
      }
      isHeld.set(false);
      release.close();
      long end = System.nanoTime();
      if (end - begin > MEASURED.toNanos()) {
        return nanos;
      } else if (end - begin > 0) {
        nanos.add(end - start);
      }
      start = end;
    }
  }
}
