package io.ashlar.benchmarks.suites.resilience;

import com.netflix.concurrency.limits.Limiter;
import com.netflix.concurrency.limits.limit.FixedLimit;
import com.netflix.concurrency.limits.limiter.SimpleLimiter;
import java.util.function.Supplier;

/** Netflix's limiter with a fixed limit, which is its fastest setting. */
public final class NetflixPlaces implements Guard {

  @Override
  public Guarded around(Supplier<String> body) {
    Limiter<Void> limiter =
        SimpleLimiter.newBuilder().limit(FixedLimit.of(Settings.PLACES)).build();
    return new Guarded(limiter, () -> call(limiter, body));
  }

  @SuppressWarnings("NullAway") // a simple limiter has no context
  private static String call(Limiter<Void> limiter, Supplier<String> body) {
    Limiter.Listener place =
        limiter.acquire(null).orElseThrow(() -> new IllegalStateException("full"));
    String result;
    try {
      result = body.get();
    } catch (RuntimeException failure) {
      place.onIgnore();
      throw failure;
    }
    place.onSuccess();
    return result;
  }
}
