package io.ashlar.examples.microblog.image;

import static java.util.Objects.requireNonNull;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.CacheMetrics;
import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.resilience.ResilienceException;
import io.javalin.http.Context;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cache in front of the images, as in a CDN. Concurrent requests for an absent image collapse
 * into one request to the origin. Thread-safe.
 */
public final class Edge implements MeterBinder {
  /** Limits the effect of a lost purge. Browsers keep an image for the same time. */
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

  private static final Pattern PATH =
      Pattern.compile("/images/([0-9a-f]{64})/(small|medium|large)\\.jpg");
  private static final Logger LOG = LoggerFactory.getLogger(Edge.class);

  /** The approximate heap of a cache entry without its file. */
  private static final int ENTRY_OVERHEAD_BYTES = 300;

  private record Key(String hash, ImageSize size) {}

  private final Cache<Key, byte[]> cache;

  /** Creates an empty cache of 64 MB. */
  public Edge(Origin origin) {
    cache =
        Cache.builder()
            .name("edge")
            .maximumWeight(64_000_000)
            .weigher((Key key, byte[] file) -> ENTRY_OVERHEAD_BYTES + file.length)
            .timeToLive(
                (Key key, byte[] file) -> file.length == 0 ? Duration.ofSeconds(1) : TIME_TO_LIVE)
            .build((Key key) -> origin.fetch(key.hash, key.size));
  }

  /** {@return a JPEG file, or no bytes if no post shows this image} */
  public byte[] get(String hash, ImageSize size) {
    return requireNonNull(cache.get(new Key(hash, size)));
  }

  /** Purges the images that a notice concerns. The result of a load in flight is not stored. */
  public void onNotice(Notice notice) {
    if (notice.kind() == Notice.Kind.IMAGE) {
      cache.invalidateAll(
          Stream.of(ImageSize.values()).map(size -> new Key(notice.key(), size)).toList());
    } else {
      cache.invalidateAll();
    }
  }

  /** Responds to {@code /images/HASH/SIZE.jpg}. */
  public void serve(Context http) {
    Matcher path = PATH.matcher(http.path());
    http.header("Cache-Control", "no-store").header("X-Content-Type-Options", "nosniff");
    try {
      byte[] file =
          path.matches()
              ? get(path.group(1), ImageSize.valueOf(path.group(2).toUpperCase(Locale.ROOT)))
              : new byte[0];
      if (file.length == 0) {
        http.status(404).result("This image does not exist.\n");
        return;
      }
      String tag = '"' + path.group(1) + '"';
      http.header("Cache-Control", "public, max-age=" + TIME_TO_LIVE.toSeconds())
          .header("ETag", tag);
      if (String.valueOf(http.header("If-None-Match")).contains(tag)) {
        http.status(304);
      } else {
        http.contentType("image/jpeg").result(file);
      }
    } catch (CacheLoadException | ResilienceException e) {
      LOG.warn("{} failed: {}", http.path(), Console.explain(e));
      http.status(503).header("Retry-After", "1").result("The origin is unavailable.\n");
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    new CacheMetrics(cache).bindTo(registry);
  }
}
