package io.ashlar.examples.microblog.social;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.cache.CacheMetrics;
import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.examples.microblog.platform.Caches;
import io.ashlar.examples.microblog.platform.Hashes;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.Startup;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.KvStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The logins, in the replicated store, so that any instance can serve any request. The store has
 * only the hash of each token. Thread-safe.
 */
public final class Sessions implements MeterBinder {
  /** How long a session lasts after the login. */
  public static final Duration LIFETIME = Duration.ofDays(30);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Bucket<String, String> users;
  private final GuardedCache<String, String> cache;
  private final Consumer<Notice> notices;

  /** Opens the sessions of a store. A logout sends a notice. */
  @SuppressWarnings("NullAway") // NullAway does not see that a loader may return null.
  public Sessions(KvStore store, Consumer<Notice> notices) {
    this.notices = notices;
    BucketOptions options = BucketOptions.ofDefaults().withTimeToLive(LIFETIME);
    users =
        Startup.await(
            "the store", () -> store.bucket("sessions", String.class, String.class, options));
    cache = Caches.of("sessions", 50_000, users::get);
  }

  /** {@return a secret that cannot be guessed} */
  public static String newToken() {
    byte[] bytes = new byte[24];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Starts a session, and returns its token. */
  public String open(String user) {
    String token = newToken();
    users.put(keyOf(token), user);
    return token;
  }

  /** {@return the user of a token, or null if it has no session} */
  public @Nullable String userOf(String token) {
    return cache.get(keyOf(token));
  }

  /** Ends a session on all instances. */
  public void close(String token) {
    users.delete(keyOf(token));
    notices.accept(Notice.of(Notice.Kind.SESSION, keyOf(token)));
  }

  /** {@return the name of a session in the store and in notices} */
  public static String keyOf(String token) {
    return Hashes.of(token.getBytes(UTF_8));
  }

  /** Removes the cached sessions that a notice concerns. */
  public void onNotice(Notice notice) {
    switch (notice.kind()) {
      case SESSION -> cache.invalidate(notice.key());
      case EVERYTHING -> cache.invalidateAll();
      default -> {}
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    new CacheMetrics(cache).bindTo(registry);
  }
}
