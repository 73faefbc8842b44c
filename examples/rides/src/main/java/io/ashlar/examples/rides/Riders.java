package io.ashlar.examples.rides;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The simulated riders. Each repeats its request until some node has decided it. Thread-safe. */
final class Riders implements AutoCloseable {
  /** The counts since the start. */
  record Counts(long requests, long rides, long withoutDriver, long retries) {}

  private final Dispatch anyNode;
  private final Fleet fleet;
  private final Duration trip;
  private final ExecutorService threads = Executors.newFixedThreadPool(64);
  private final ScheduledExecutorService trips = Executors.newScheduledThreadPool(2);
  private final LongAdder requests = new LongAdder();
  private final LongAdder rides = new LongAdder();
  private final LongAdder withoutDriver = new LongAdder();
  private final LongAdder retries = new LongAdder();

  Riders(Dispatch anyNode, Fleet fleet, Duration trip) {
    this.anyNode = anyNode;
    this.fleet = fleet;
    this.trip = trip;
  }

  /** Requests a ride. The future completes when the request is decided. */
  CompletableFuture<Dispatch.Decision> hail(Place place) {
    requests.increment();
    long id = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
    Dispatch.Request request = new Dispatch.Request(id, System.currentTimeMillis(), place);
    return CompletableFuture.supplyAsync(() -> ride(request), threads)
        .whenComplete((decision, failure) ->
            (failure == null && decision.isRide() ? rides : withoutDriver).increment());
  }

  private Dispatch.Decision ride(Dispatch.Request request) {
    Dispatch.Decision decision = retryUntilDone(() -> anyNode.request(request));
    if (decision.isRide()) {
      fleet.pickUp(decision.driver());
      Object _ = trips.schedule(() -> finish(decision), trip.toMillis(), TimeUnit.MILLISECONDS);
    }
    return decision;
  }

  private void finish(Dispatch.Decision ride) {
    fleet.dropOff(ride.driver());
    retryUntilDone(() -> anyNode.finish(ride));
  }

  private <T> T retryUntilDone(Supplier<CompletableFuture<T>> call) {
    while (true) {
      try {
        return call.get().join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof RpcException cause)
            || cause.code() == StatusCode.OUT_OF_RANGE) {
          throw e;
        }
        retries.increment();
        Waits.sleep(Duration.ofMillis(200));
      }
    }
  }

  /** Returns the number of requests without a decision. */
  long waiting() {
    return requests.sum() - rides.sum() - withoutDriver.sum();
  }

  Counts counts() {
    return new Counts(requests.sum(), rides.sum(), withoutDriver.sum(), retries.sum());
  }

  @Override
  public void close() {
    threads.shutdownNow();
    trips.shutdownNow();
  }
}
