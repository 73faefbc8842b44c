package io.ashlar.cache.generated;

import io.ashlar.cache.Cache;
import io.ashlar.cache.Internals;
import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.testkit.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks under every schedule that a request which begins after an invalidation never gets an older
 * value, and that no way of loading omits a key. A load has two instants, so its value is not
 * linearizable. Each request therefore returns whether its value was recent enough.
 */
@Tag("jdk")
@Order(4)
@Tag("long")
@Tag("generated")
public class LoadLincheckTest {
  private static final String KEY = "k";

  private final AtomicInteger source = new AtomicInteger();

  /** The latest version of the source whose invalidation has returned. */
  private final AtomicInteger invalidated = new AtomicInteger();

  private final AtomicLong nanos = new AtomicLong();
  private final Cache<String, Integer> cache =
      Internals.seededBuilder(1)
          .maximumSize(10)
          .ticker(() -> 0)
          .executor(Runnable::run)
          .build(key -> source.get());
  private final GuardedCache<String, Integer> guarded =
      GuardedCache.builder()
          .maximumSize(10)
          .freshFor(Duration.ofNanos(1))
          .staleIfError(Duration.ofDays(1))
          .ticker(nanos::incrementAndGet)
          .build(key -> source.get());

  @Operation
  public void changeTheSource() {
    int version = source.incrementAndGet();
    cache.invalidate(KEY);
    guarded.invalidate(KEY);
    invalidated.accumulateAndGet(version, Math::max);
  }

  @Operation
  public boolean get() {
    return isRecent(() -> cache.get(KEY));
  }

  @Operation
  public boolean getGuarded() {
    return isRecent(() -> guarded.get(KEY));
  }

  @Operation
  public boolean refresh() {
    return isRecent(() -> cache.refresh(KEY).join());
  }

  @Operation
  public boolean getAll() {
    return isRecent(() -> cache.getAll(List.of(KEY), keys -> Map.of(KEY, source.get())).get(KEY));
  }

  @Operation
  public boolean getAllAsynchronously() {
    return isRecent(() ->
        cache
            .async()
            .getAll(
                List.of(KEY), keys -> CompletableFuture.completedFuture(Map.of(KEY, source.get())))
            .join()
            .get(KEY));
  }

  /** Whoever has joined this load has to load the key again. */
  @Operation
  public void beginALoadThatIsCancelled() {
    CompletableFuture<Integer> load = new CompletableFuture<>();
    cache.async().get(KEY, key -> load);
    load.cancel(false);
  }

  private boolean isRecent(Supplier<Integer> request) {
    int oldestAllowed = invalidated.get();
    Integer version = request.get();
    return version != null && version >= oldestAllowed;
  }

  @Test
  void returnsNoValueFromBeforeAnInvalidation() {
    new ModelCheckingOptions()
        .iterations(Tier.select(2, 2, 60))
        .invocationsPerIteration(Tier.select(8, 30, 1_000))
        .actorsBefore(1)
        .actorsAfter(2)
        .threads(2)
        .actorsPerThread(2)
        .check(getClass());
  }
}
