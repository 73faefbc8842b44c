package io.ashlar.cache.jcache;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.EternalExpiryPolicy;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.expiry.ModifiedExpiryPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Converts the results of an {@link ExpiryPolicy} to durations of the cache. A policy that throws
 * has no effect.
 */
final class Expirations {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private final ExpiryPolicy policy;

  Expirations(ExpiryPolicy policy) {
    this.policy = policy;
  }

  /** Returns whether the policy is known to let no entry expire. */
  boolean isEternal() {
    return policy instanceof EternalExpiryPolicy;
  }

  /** Returns whether the policy is known to ignore reads. Any other policy must be asked. */
  boolean ignoresAccess() {
    return isEternal()
        || policy instanceof CreatedExpiryPolicy
        || policy instanceof ModifiedExpiryPolicy;
  }

  void close() {
    Closeables.closeAll(policy);
  }

  Duration afterCreation() {
    Duration lifetime = queryPolicy(policy::getExpiryForCreation);
    return lifetime == null ? FOREVER : lifetime;
  }

  /** Returns the time to live after an update, or null to keep the current expiration time. */
  @Nullable Duration afterUpdate() {
    return queryPolicy(policy::getExpiryForUpdate);
  }

  /** Returns the time to live after an access, or null to keep the current expiration time. */
  @Nullable Duration afterAccess() {
    return queryPolicy(policy::getExpiryForAccess);
  }

  private static @Nullable Duration queryPolicy(
      Supplier<javax.cache.expiry.@Nullable Duration> getter) {
    javax.cache.expiry.Duration duration;
    try {
      duration = getter.get();
    } catch (RuntimeException e) {
      return null;
    }
    if (duration == null) {
      return null;
    }
    return duration.isEternal()
        ? FOREVER
        : Duration.ofMillis(duration.getTimeUnit().toMillis(duration.getDurationAmount()));
  }
}
