package io.ashlar.examples.shortener;

import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.kv.Bucket;
import java.net.IDN;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates and resolves links. A link never changes, so no cache needs invalidation. Thread-safe.
 */
final class Links {
  static final int MAX_TARGET_LENGTH = 2_048;
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::([0-9]{1,5}))?");

  /**
   * Browsers accept these characters in a path, a query and a fragment, and {@link URI} does not.
   */
  private static final Pattern UNESCAPED = Pattern.compile("[ |^`{}#]|%(?!\\p{XDigit}{2})");

  /** Begins with a host such as {@code example.org:8080}, and not with a scheme. */
  private static final Pattern WITHOUT_SCHEME =
      Pattern.compile("(?s)(localhost|[^/?#:.\\s]+\\.[^/?#:\\s]+)(:[0-9]+)?([/?#].*)?");

  /** Browsers and the JDK convert the letters ß and ς differently, so those need Punycode. */
  private static final Pattern INTERNATIONAL_HOST =
      Pattern.compile("(?i)^(https?://)([\\p{L}\\p{M}\\p{N}.\\-&&[^ßς]]+)(?=[:/?#]|$)");

  private final Bucket<String, String> store;
  private final LongSupplier ids;
  private final Codes codes;
  private final String ownHost;
  private final GuardedCache<String, String> cache;

  @SuppressWarnings("NullAway") // NullAway does not see that a loader may return null.
  Links(Bucket<String, String> store, LongSupplier ids, Codes codes, URI publicUrl) {
    this.store = store;
    this.ids = ids;
    this.codes = codes;
    ownHost = hostOf(publicUrl);

    cache =
        GuardedCache.builder()
            .name("links")
            .maximumSize(100_000)
            .freshFor(Duration.ofDays(1))
            .staleIfError(Duration.ofDays(365))
            // Absent codes have a table of their own, so that a flood of them evicts no link.
            .negative(Duration.ofMinutes(1))
            .mightExist(codes::mightExist)
            .build(store::get);
  }

  /** Returns a new code, after a majority of the replicas has its target on disk. */
  String create(String target) {
    String valid = validate(target.strip());
    String code = codes.encode(ids.getAsLong());
    store.put(code, valid);
    cache.put(code, valid);
    return code;
  }

  /** Returns the target of a code, or null if there is none. */
  @Nullable String resolve(String code) {
    return cache.get(code);
  }

  /** Returns the target in ASCII, which is safe in a header. */
  private String validate(String target) {
    // This check comes first, because toASCIIString normalizes, which can take quadratic time.
    if (target.length() > MAX_TARGET_LENGTH) {
      throw new InvalidTargetException(
          "the target has "
              + target.length()
              + " characters, and the limit is "
              + MAX_TARGET_LENGTH);
    }
    URI uri;
    try {
      uri = new URI(escape(withAsciiHost(withScheme(target))));
    } catch (URISyntaxException e) {
      throw new InvalidTargetException(
          "this is no URL: " + e.getReason() + " at index " + e.getIndex() + "; percent-encode it");
    }
    // An allow list, because javascript: is only one of the schemes that a browser executes.
    if (!"http".equalsIgnoreCase(uri.getScheme()) && !"https".equalsIgnoreCase(uri.getScheme())) {
      throw new InvalidTargetException("the target must begin with http:// or https://");
    } else if (authorityOf(uri).contains("@")) {
      throw new InvalidTargetException("a user name before the host would disguise the target");
    } else if (!hasValidHost(uri)) {
      throw new InvalidTargetException(
          "the target needs a host such as example.org, and no port above 65535; write a host with ß or ς in its xn-- form");
    } else if (uri.toASCIIString().length() > MAX_TARGET_LENGTH) {
      throw new InvalidTargetException(
          "the target exceeds " + MAX_TARGET_LENGTH + " characters once it is percent-encoded");
    } else if (hostOf(uri).equals(ownHost) || endsWithOwnCode(uri)) {
      throw new InvalidTargetException("the target is this service, which could form a loop");
    }
    return uri.toASCIIString();
  }

  private static String withScheme(String target) {
    return WITHOUT_SCHEME.matcher(target).matches() ? "https://" + target : target;
  }

  private static String withAsciiHost(String target) {
    try {
      return INTERNATIONAL_HOST
          .matcher(target)
          .replaceFirst(found -> found.group(1) + IDN.toASCII(found.group(2)));
    } catch (IllegalArgumentException e) {
      throw new InvalidTargetException("the host is not a valid name");
    }
  }

  /**
   * Percent-encodes the characters that match {@link #UNESCAPED}, except for the number sign that
   * begins the fragment.
   */
  private static String escape(String target) {
    int fragment = target.indexOf('#');
    return UNESCAPED
        .matcher(target)
        .replaceAll(found ->
            found.start() == fragment ? "#" : "%%%02X".formatted((int) found.group().charAt(0)));
  }

  /**
   * Returns whether the path ends in one of this service's codes. This detects a link to this
   * service under another name, such as its IP address.
   */
  private boolean endsWithOwnCode(URI uri) {
    String path = uri.normalize().getPath().replaceFirst("/$", "");
    return resolve(path.substring(path.lastIndexOf('/') + 1)) != null;
  }

  /**
   * Checks the host and the port. {@link URI#getHost} would reject real hosts that contain an
   * underscore.
   */
  private static boolean hasValidHost(URI uri) {
    Matcher parts = HOST_AND_PORT.matcher(authorityOf(uri));
    return parts.matches()
        && (parts.group(1) == null || Integer.parseInt(parts.group(1)) <= 65_535);
  }

  private static String authorityOf(URI uri) {
    return Objects.requireNonNullElse(uri.getRawAuthority(), "");
  }

  /**
   * Returns the host with its port, unless that is a default port. Another port is another service.
   */
  private static String hostOf(URI uri) {
    return authorityOf(uri)
        .toLowerCase(Locale.ROOT)
        .replaceFirst("\\.(?=:|$)", "")
        .replaceFirst(":0*(80|443)$", "");
  }
}
