package io.ashlar.cache.jcache;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import javax.cache.expiry.ExpiryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Converts the results of an {@link ExpiryPolicy} to durations of the cache. A policy that throws
 * has no effect.
 */
final class Lives {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private final ExpiryPolicy policy;

  Lives(ExpiryPolicy policy) {
    this.policy = policy;
  }

  void close() {
    Closing.of(policy);
  }

  Duration ofNew() {
    Duration life = ask(policy::getExpiryForCreation);
    return life == null ? FOREVER : life;
  }

  /** Null if it stays as it is. */
  @Nullable Duration afterUpdate() {
    return ask(policy::getExpiryForUpdate);
  }

  /** Null if it stays as it is. */
  @Nullable Duration afterUse() {
    return ask(policy::getExpiryForAccess);
  }

  private static @Nullable Duration ask(Supplier<javax.cache.expiry.@Nullable Duration> question) {
    javax.cache.expiry.Duration answer;
    try {
      answer = question.get();
    } catch (RuntimeException e) {
      return null;
    }
    if (answer == null) {
      return null;
    }
    return answer.isEternal()
        ? FOREVER
        : Duration.of(answer.getDurationAmount(), answer.getTimeUnit().toChronoUnit());
  }
}
