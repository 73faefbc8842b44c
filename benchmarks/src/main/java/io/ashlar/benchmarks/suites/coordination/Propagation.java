package io.ashlar.benchmarks.suites.coordination;

import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.Registration;
import io.ashlar.coordination.ServiceRegistry;
import io.ashlar.loadbalancer.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Registers an instance beside ten others, and waits until each of 100 clients has it in its list.
 * Then the instance leaves, which is not timed.
 */
public final class Propagation extends Workload {
  private static final int WATCHERS = 100;
  private static final int SAMPLES = 100;
  private static final int RESIDENTS = 10;

  /** One permit whenever a watcher sees the instance come or go. */
  private final Semaphore changes = new Semaphore(0);

  @Override
  Map<String, Double> run(Backend backend) throws Exception {
    String service = "s" + UUID.randomUUID();
    List<Coordinator> clients =
        IntStream.rangeClosed(0, WATCHERS)
            .mapToObj(client -> (Coordinator) backend.connect(client))
            .toList();
    try {
      ServiceRegistry registry = clients.get(0).registry();
      for (int i = 0; i < RESIDENTS; i++) {
        Object unused =
            registry.register(service, Endpoint.of("resident-" + i, "10.0.0.1", 8000 + i));
      }
      clients.stream().skip(1).forEach(client -> watch(client, service));
      long end =
          System.nanoTime() + Servers.warmUp(kind(backend), Duration.ofSeconds(15)).toNanos();
      while (System.nanoTime() - end < 0) {
        long unused = propagate(registry, service);
      }
      List<Long> nanos = new ArrayList<>();
      while (nanos.size() < SAMPLES) {
        nanos.add(propagate(registry, service));
      }
      return Map.of("p50", percentile(nanos, 0.5), "p99", percentile(nanos, 0.99));
    } finally {
      clients.forEach(client -> new Thread(client::close).start());
    }
  }

  private void watch(Coordinator client, String service) {
    AtomicBoolean knows = new AtomicBoolean();
    Object unused =
        client
            .registry()
            .source(service)
            .subscribe(list -> {
              boolean isListed = list.stream().anyMatch(endpoint -> endpoint.id().equals("new"));
              if (knows.getAndSet(isListed) != isListed) {
                changes.release();
              }
            });
  }

  private long propagate(ServiceRegistry registry, String service) throws InterruptedException {
    long begin = System.nanoTime();
    Registration registration = registry.register(service, Endpoint.of("new", "10.0.0.2", 8000));
    awaitWatchers();
    long nanos = System.nanoTime() - begin;
    registration.close();
    awaitWatchers();
    return nanos;
  }

  private void awaitWatchers() throws InterruptedException {
    if (!changes.tryAcquire(WATCHERS, 30, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "only " + changes.availablePermits() + " watchers know the change");
    }
  }
}
