package io.ashlar.cache.jcache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MICROS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.SECONDS;
import static java.util.Objects.requireNonNull;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a manager's caches, from the file that its URI names and from its properties.
 * {@link AshlarCachingProvider} describes the format. Immutable.
 */
final class ManagerConfiguration {
  private static final Pattern KEY =
      Pattern.compile(
          "ashlar\\.(?:cache\\.(.+)\\.)?(maximumSize|expireAfterWrite|expireAfterAccess)");
  private static final Pattern FILE =
      Pattern.compile("(?i)(file|jar|classpath):.*|.*\\.properties");
  private static final Pattern DURATION = Pattern.compile("(\\d{1,18}) ?(us|ms|s|m|h|d)");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of("us", MICROS, "ms", MILLIS, "s", SECONDS, "m", MINUTES, "h", HOURS, "d", DAYS);
  private static final Duration MIN_DURATION = Duration.ofMillis(1);
  private static final Duration MAX_DURATION = Duration.ofDays(999_999_999);
  private static final int MAX_FILE_BYTES = 1 << 20;

  /**
   * Hibernate keeps the time of each table's last change in this region. If such an entry is lost,
   * Hibernate treats outdated query results as current, so the defaults must not apply.
   */
  private static final String HIBERNATE_TIMESTAMPS = "default-update-timestamps-region";

  /** The values that were set, by their full keys. All are valid. */
  private final Map<String, String> values = new HashMap<>();

  /**
   * Reads and checks the configuration.
   *
   * @throws CacheException if the file cannot be read, or a key or a value is invalid
   */
  ManagerConfiguration(URI uri, ClassLoader classLoader, Properties properties) {
    if (FILE.matcher(uri.toString()).matches()) {
      read(uri, classLoader).forEach((key, value) -> add(key.toString(), value, uri));
    }
    Map<Object, Object> overrides = new HashMap<>(properties); // Its values need not be strings.
    properties
        .stringPropertyNames()
        .forEach(key -> overrides.putIfAbsent(key, properties.getProperty(key)));
    overrides.forEach((key, value) -> {
      if (key.toString().startsWith("ashlar.")) {
        add(key.toString(), value, "the manager's properties");
      }
    });
  }

  private static Properties read(URI uri, ClassLoader classLoader) {
    try (InputStream in = locate(uri, classLoader).openStream()) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IOException("the file is larger than 1 MiB");
      }
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      Properties file = new UniqueProperties();
      file.load(new StringReader(text.replaceFirst("^\\x{FEFF}", "")));
      return file;
    } catch (CharacterCodingException e) {
      throw new CacheException(
          "the cache configuration " + uri + " is not in UTF-8; save it in this encoding", e);
    } catch (IOException | IllegalArgumentException e) {
      throw new CacheException("cannot read the cache configuration " + uri + ": " + e, e);
    }
  }

  /** Rejects a repeated key, whose last value would otherwise win silently. */
  private static final class UniqueProperties extends Properties {
    private static final long serialVersionUID = 1L;

    @Override
    public synchronized @Nullable Object put(Object key, Object value) {
      if (containsKey(key)) {
        throw new IllegalArgumentException(key + " appears twice; keep one of the lines");
      }
      return super.put(key, value);
    }
  }

  private static URL locate(URI uri, ClassLoader classLoader) throws IOException {
    if (uri.isAbsolute() && !"classpath".equals(uri.getScheme())) {
      return uri.toURL();
    }
    URL resource = classLoader.getResource(uri.getSchemeSpecificPart().replaceFirst("^/+", ""));
    if (resource == null) {
      throw new FileNotFoundException("the class path has no such resource");
    }
    return resource;
  }

  private void add(String key, Object setting, Object source) {
    String value = setting.toString().strip();
    Matcher parts = KEY.matcher(key);
    if (!parts.matches()) {
      throw new CacheException(
          "unknown key %s in %s; use ashlar.OPTION or ashlar.cache.NAME.OPTION, where OPTION is maximumSize, expireAfterWrite or expireAfterAccess"
              .formatted(key, source));
    }
    boolean isSize = parts.group(2).equals("maximumSize");
    if (!value.equals("none")
        && (isSize ? !value.matches("[0-9]{1,18}") : duration(value) == null)) {
      String expected = isSize ? "a number of entries" : "a time such as 500ms, 30s, 10m, 2h or 1d";
      throw new CacheException(
          "%s=%s in %s, must be %s, or none".formatted(key, value, source, expected));
    }
    values.put(key, value);
  }

  CacheLimits limitsOf(String cache) {
    String size = valueOf(cache, "maximumSize");
    return new CacheLimits(
        size.equals("none") ? Long.MAX_VALUE : Long.parseLong(size),
        duration(valueOf(cache, "expireAfterWrite")),
        duration(valueOf(cache, "expireAfterAccess")));
  }

  private String valueOf(String cache, String option) {
    String byDefault =
        cache.endsWith(HIBERNATE_TIMESTAMPS)
            ? "none"
            : values.getOrDefault("ashlar." + option, "none");
    return values.getOrDefault("ashlar.cache." + cache + "." + option, byDefault);
  }

  /** Returns null for {@code none}, and for any other text that is not a duration in the range. */
  private static @Nullable Duration duration(String text) {
    Matcher parts = DURATION.matcher(text);
    try {
      Duration time =
          parts.matches()
              ? Duration.of(
                  Long.parseLong(parts.group(1)), requireNonNull(UNITS.get(parts.group(2))))
              : text.startsWith("P") ? Duration.parse(text) : Duration.ZERO;
      return time.compareTo(MIN_DURATION) >= 0 && time.compareTo(MAX_DURATION) <= 0 ? time : null;
    } catch (ArithmeticException | DateTimeParseException e) {
      return null;
    }
  }
}
