package io.ashlar.loadbalancer.proxy.config;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MICROS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.SECONDS;
import static java.util.Objects.requireNonNull;

import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.route.AddressRange;
import io.ashlar.network.Tls;
import io.ashlar.network.TlsContext;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Parsers for the values of options. Each error names the accepted forms, but not the value, which
 * could be a misplaced secret.
 */
final class Values {
  /** Stands for a timeout of {@code none}. Deadlines can add it without an overflow. */
  static final long FOREVER_NANOS = Long.MAX_VALUE / 4;

  static final String NONE = "none";

  private static final Duration MAX_DURATION = Duration.ofDays(365);
  private static final Pattern DURATION = Pattern.compile("(\\d{1,18}) ?(us|ms|s|m|h|d)");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of("us", MICROS, "ms", MILLIS, "s", SECONDS, "m", MINUTES, "h", HOURS, "d", DAYS);
  private static final Pattern SIZE = Pattern.compile("(?i)(\\d{1,9}) ?(?:([kmg])(i?b)?|b)?");
  private static final Pattern RATE =
      Pattern.compile("([1-9]\\d{0,6})r?/(s|m|h)(?: +burst=([1-9]\\d{0,6}))?");
  private static final Pattern STATUSES =
      Pattern.compile("([1-5])xx|([1-5]\\d\\d)(?:-([1-5]\\d\\d))?");
  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\[([0-9A-Fa-f:.]+)]|([A-Za-z0-9._-]+)):(\\d{1,5})");

  private Values() {}

  static int number(String text, int min, int max) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
      throw new IllegalArgumentException("the value is not a number from " + min + " to " + max);
    }
    return Integer.parseInt(text);
  }

  /** Parses a positive number, or {@code none} for no limit. */
  static int limit(String text) {
    return text.equals(NONE) ? Integer.MAX_VALUE : number(text, 1, 1_000_000);
  }

  static boolean flag(String text) {
    if (!text.matches("(?i)true|false")) {
      throw new IllegalArgumentException("the value is not true or false");
    }
    return Boolean.parseBoolean(text);
  }

  static double share(String text) {
    if (!text.matches("[01]|\\d?\\.\\d+") || Double.parseDouble(text) > 1) {
      throw new IllegalArgumentException("the value is not a fraction from 0 to 1");
    }
    return Double.parseDouble(text);
  }

  static Duration duration(String text) {
    Duration duration = anyDuration(text);
    if (duration.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException("the value exceeds the maximum of 365d");
    } else if (!duration.isZero() && duration.compareTo(MILLIS.getDuration()) < 0) {
      throw new IllegalArgumentException("the value is below the minimum of 1ms");
    }
    return duration;
  }

  private static Duration anyDuration(String text) {
    Matcher parts = DURATION.matcher(text);
    try {
      if (parts.matches()) {
        return Duration.of(
            Long.parseLong(parts.group(1)), requireNonNull(UNITS.get(parts.group(2))));
      } else if (text.startsWith("P")) {
        return Duration.parse(text);
      }
    } catch (ArithmeticException | DateTimeParseException e) {
      // It is rejected like any other text.
    }
    throw new IllegalArgumentException("the value is not a duration such as 500ms, 30s, 2m or 1h");
  }

  static Duration positiveDuration(String text) {
    Duration duration = duration(text);
    if (duration.isZero()) {
      throw new IllegalArgumentException("the value is not above 0");
    }
    return duration;
  }

  /** Parses a positive duration or {@code none}, and returns nanoseconds. */
  static long timeout(String text) {
    if (text.equals(NONE)) {
      return FOREVER_NANOS;
    }
    if (text.matches("0+[a-z]*") || duration(text).isZero()) {
      throw new IllegalArgumentException("the value is not above 0; write none for no time limit");
    }
    return duration(text).toNanos();
  }

  /** Parses a size or {@code none}. As in nginx, {@code 1m} is 2^20 bytes; {@code 1MB} is 10^6. */
  static long size(String text) {
    if (text.equals(NONE)) {
      return Long.MAX_VALUE;
    }
    Matcher parts = SIZE.matcher(text);
    if (!parts.matches() || Long.parseLong(parts.group(1)) == 0) {
      throw new IllegalArgumentException(
          "the value is not none or a positive size such as 512KiB or 10MiB");
    }
    int power =
        parts.group(2) == null ? 0 : "kmg".indexOf(parts.group(2).toLowerCase(Locale.ROOT)) + 1;
    return Long.parseLong(parts.group(1))
        * (long) Math.pow("b".equalsIgnoreCase(parts.group(3)) ? 1000 : 1024, power);
  }

  /** Parses a rate. The default burst is the number of requests per period. */
  static Limit rate(String text) {
    Matcher parts = RATE.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("the value is not a rate such as 10/s or 100/m burst=20");
    }
    long permits = Long.parseLong(parts.group(1));
    Limit limit =
        Limit.tokenBucket(
            Rate.of(permits, requireNonNull(UNITS.get(parts.group(2))).getDuration()),
            parts.group(3) == null ? permits : Long.parseLong(parts.group(3)));
    KeyedLimiter.builder(limit).capacity(1).build(); // validates the range
    return limit;
  }

  /** Parses {@code 200}, {@code 200-299} or {@code 2xx}. */
  static Set<Integer> statuses(String text) {
    Matcher parts = STATUSES.matcher(text);
    if (parts.matches()) {
      boolean isClass = parts.group(1) != null;
      int first =
          isClass ? 100 * Integer.parseInt(parts.group(1)) : Integer.parseInt(parts.group(2));
      int last =
          isClass ? first + 99 : parts.group(3) == null ? first : Integer.parseInt(parts.group(3));
      if (first <= last) {
        return IntStream.rangeClosed(first, last).boxed().collect(Collectors.toUnmodifiableSet());
      }
    }
    throw new IllegalArgumentException("the value is not a status such as 200, 200-299 or 2xx");
  }

  /** Parses {@code host:port} without resolving the host. */
  static InetSocketAddress address(String text) {
    Matcher parts = ADDRESS.matcher(text);
    if (parts.matches() && Integer.parseInt(parts.group(3)) <= 65_535) {
      String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
      if (!host.matches("[\\d.]+|.*:.*") || AddressRange.address(host) != null) {
        return InetSocketAddress.createUnresolved(host, Integer.parseInt(parts.group(3)));
      }
    }
    throw new IllegalArgumentException("the value is not host:port");
  }

  /** Parses and resolves an address of this machine. */
  static InetSocketAddress localAddress(String text) {
    InetSocketAddress parsed = address(text);
    InetSocketAddress address = new InetSocketAddress(parsed.getHostString(), parsed.getPort());
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("the host is unknown");
    }
    return address;
  }

  static String authority(String text) {
    if (!HeadParser.isAuthority(text)) {
      throw new IllegalArgumentException("the value is not a host with an optional port");
    }
    return text;
  }

  static String token(String text) {
    if (!HeadParser.isToken(text)) {
      throw new IllegalArgumentException("the value is not a valid name");
    }
    return text;
  }

  static Path path(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new IllegalArgumentException("the value is not a path: " + e.getReason());
    }
  }

  /**
   * Parses the path of an existing file. Later errors may quote the path, because a value that
   * names an existing file is not a secret that was pasted by mistake.
   */
  static Path readableFile(String text) {
    Path file = path(text);
    if (!Files.isReadable(file)) {
      throw new IllegalArgumentException("the value is not the path of a readable file");
    }
    return file;
  }

  static String secret(String text) {
    if (text.length() < 16) {
      throw new IllegalArgumentException("a secret needs at least 16 characters");
    }
    return text;
  }

  /** Loads the certificates now, so that a mistake is found before the configuration is applied. */
  static TlsContext tls(Tls options) {
    try {
      return TlsContext.of(options);
    } catch (UncheckedIOException e) {
      throw new IllegalArgumentException(
          e.getCause() == null ? e.toString() : e.getCause().getMessage(), e);
    }
  }
}
