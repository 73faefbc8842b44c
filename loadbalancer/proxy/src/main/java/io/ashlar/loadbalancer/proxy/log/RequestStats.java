package io.ashlar.loadbalancer.proxy.log;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts requests by status and duration. Thread-safe. */
public final class RequestStats {

  /** Notified of each finished request, on the request's event loop. */
  public interface Listener {
    void onFinished(long durationNanos, @Nullable String sampledTraceId);
  }

  /** Upper bounds of the histogram's buckets in microseconds. */
  private static final long[] BOUNDS_MICROS = {
    250,
    500,
    1_000,
    2_500,
    5_000,
    10_000,
    25_000,
    50_000,
    100_000,
    250_000,
    500_000,
    1_000_000,
    2_500_000,
    5_000_000,
    10_000_000,
    30_000_000
  };

  /** Request counts, indexed by the first digit of the status (1 to 5). Index 0 is unused. */
  private final LongAdder[] statuses = adders(6);

  /** Request counts by duration bucket. The last bucket has no upper bound. */
  private final LongAdder[] durations = adders(BOUNDS_MICROS.length + 1);

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final LongAdder retries = new LongAdder();

  private static LongAdder[] adders(int count) {
    LongAdder[] adders = new LongAdder[count];
    Arrays.setAll(adders, index -> new LongAdder());
    return adders;
  }

  /** Counts a request. */
  public void finished(int status, long durationNanos, @Nullable String sampledTraceId) {
    statuses[Math.min(5, status / 100)].increment();
    int found = Arrays.binarySearch(BOUNDS_MICROS, TimeUnit.NANOSECONDS.toMicros(durationNanos));
    int bucket = found < 0 ? -found - 1 : found;
    durations[bucket].increment();
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).onFinished(durationNanos, sampledTraceId);
    }
  }

  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  public void retried() {
    retries.increment();
  }

  public long retries() {
    return retries.sum();
  }

  /** Returns the requests with a status of the class, for example 2 for 200 to 299. */
  public long requests(int statusClass) {
    return statuses[statusClass].sum();
  }

  public long requests() {
    return Arrays.stream(statuses).mapToLong(LongAdder::sum).sum();
  }

  public static int buckets() {
    return BOUNDS_MICROS.length;
  }

  public static double boundSeconds(int bucket) {
    return BOUNDS_MICROS[bucket] / 1e6;
  }

  /** Returns the requests in a bucket; the one after the last bound has all longer ones. */
  public long count(int bucket) {
    return durations[bucket].sum();
  }
}
