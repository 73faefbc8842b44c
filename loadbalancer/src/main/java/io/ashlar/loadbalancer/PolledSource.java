package io.ashlar.loadbalancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A source that reads its endpoints repeatedly and ignores empty results.
 *
 * <p>An empty result is nearly always a fault, for example a name server that has lost a zone or a
 * file that is being written. Accepting it would turn that fault into an outage. So the last good
 * list stays, even if reading fails. Only the first result must be good, unless the source {@link
 * #mayStartEmpty}.
 */
final class PolledSource implements EndpointSource {
  static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(EndpointSource.class);

  private final String sourceName;
  private final Callable<List<Endpoint>> reader;
  private final Duration interval;
  private final ScheduledExecutorService scheduler;

  PolledSource(
      String sourceName,
      Callable<List<Endpoint>> reader,
      Duration interval,
      ScheduledExecutorService scheduler) {
    if (interval.isNegative() || interval.isZero()) {
      throw new IllegalArgumentException("interval=" + interval + ", must be above 0");
    }
    this.sourceName = sourceName;
    this.reader = reader;
    this.interval = interval;
    this.scheduler = scheduler;
  }

  @Override
  public Subscription subscribe(Consumer<? super List<Endpoint>> listener) {
    return poll(new PollTask(listener, first()));
  }

  /** Returns a source that begins without endpoints if the first result is bad. */
  EndpointSource mayStartEmpty() {
    return listener -> {
      List<Endpoint> endpoints = List.of();
      try {
        endpoints = first();
      } catch (LoadBalancerException e) {
        BestEffort.run(() ->
            LOG.warn(
                "starting without endpoints: {}: {}",
                e.getMessage(),
                String.valueOf(e.getCause())));
      }
      return poll(new PollTask(listener, endpoints));
    };
  }

  private static Subscription poll(PollTask polling) {
    polling.scheduleNextRun();
    return polling;
  }

  private List<Endpoint> first() {
    try {
      List<Endpoint> endpoints = reader.call();
      if (endpoints.isEmpty()) {
        throw new LoadBalancerException("no endpoints in " + sourceName, null);
      }
      return endpoints;
    } catch (LoadBalancerException e) {
      throw e;
    } catch (Exception e) {
      throw new LoadBalancerException("cannot read endpoints from " + sourceName, e);
    }
  }

  /**
   * Schedules each run when the previous one has ended. It is not a periodic task, because the
   * shared timer hands only one-shot tasks to a worker, and a slow read must not block the timer.
   */
  private final class PollTask implements Runnable, Subscription {
    private final Consumer<? super List<Endpoint>> listener;

    /** Read and written by one run at a time. */
    private List<Endpoint> latest;

    @GuardedBy("this")
    private boolean closed;

    @GuardedBy("this")
    private @Nullable Future<?> nextRun;

    PollTask(Consumer<? super List<Endpoint>> listener, List<Endpoint> first) {
      this.listener = listener;
      this.latest = first;
      listener.accept(first);
    }

    synchronized void scheduleNextRun() {
      if (!closed) {
        nextRun = scheduler.schedule(this, interval.toNanos(), TimeUnit.NANOSECONDS);
      }
    }

    @Override
    public synchronized void close() {
      closed = true;
      if (nextRun != null) {
        nextRun.cancel(false);
      }
    }

    @Override
    public void run() {
      try {
        List<Endpoint> endpoints = reader.call();
        if (endpoints.isEmpty()) {
          warn("no endpoints in {}, keeping the previous {}", sourceName, latest.size());
        } else if (!endpoints.equals(latest)) {
          listener.accept(endpoints);
          latest = endpoints;
        }
      } catch (Throwable e) { // Even an error must not end the schedule.
        warn(
            "cannot read endpoints from {}, keeping the previous {}: {}",
            sourceName,
            latest.size(),
            e.toString());
      }
      BestEffort.run(this::scheduleNextRun); // The scheduler's owner may have shut it down.
    }

    /** Logs a warning. An exception here would end the schedule, and with it all updates. */
    private void warn(String format, Object... values) {
      BestEffort.run(() -> LOG.warn(format, values));
    }
  }
}
