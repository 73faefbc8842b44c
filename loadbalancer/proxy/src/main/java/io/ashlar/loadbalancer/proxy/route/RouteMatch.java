package io.ashlar.loadbalancer.proxy.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.RequestTarget;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a route. A request must meet all of them.
 *
 * @param hosts names in lower case, or wildcards such as {@code *.example}; empty for all hosts
 * @param path in {@linkplain RequestTarget#normalPath normal form}
 * @param isExact false if the paths below it match, too
 * @param methods in upper case; empty for all methods
 * @param headers the required values by lower-case name; {@value #ANY} for any value
 */
public record RouteMatch(
    List<String> hosts,
    String path,
    boolean isExact,
    List<String> methods,
    Map<String, String> headers) {
  static final String ANY = "*";

  public boolean matches(RequestHead request, String host, String normalPath) {
    return matchesPath(normalPath)
        && (hosts.isEmpty() || matchesHost(host))
        && (methods.isEmpty() || methods.contains(request.method()))
        && (headers.isEmpty() || matchesHeaders(request.headers()));
  }

  /** The path {@code /shop} contains {@code /shop/cart}, but not {@code /shopping}. */
  private boolean matchesPath(String other) {
    return other.startsWith(path)
        && (other.length() == path.length()
            || (!isExact && (path.endsWith("/") || other.charAt(path.length()) == '/')));
  }

  private boolean matchesHost(String host) {
    for (String pattern : hosts) {
      int suffixLength = pattern.length() - 1;
      if (pattern.startsWith("*")
          ? host.length() > suffixLength
              && host.regionMatches(host.length() - suffixLength, pattern, 1, suffixLength)
          : pattern.equals(host)) {
        return true;
      }
    }
    return false;
  }

  private boolean matchesHeaders(Headers fields) {
    for (Map.Entry<String, String> required : headers.entrySet()) {
      boolean isFound = false;
      for (int index = 0; index < fields.size() && !isFound; index++) {
        isFound =
            fields.hasName(index, required.getKey())
                && accepts(required.getValue(), fields.value(index));
      }
      if (!isFound) {
        return false;
      }
    }
    return true;
  }

  private static boolean accepts(String required, @Nullable String value) {
    return value != null && (required.equals(ANY) || required.equals(value));
  }

  /** Returns whether each request that matches the other conditions also matches these. */
  public boolean covers(RouteMatch other) {
    return matchesPath(other.path)
        && (hosts.isEmpty()
            || (!other.hosts.isEmpty() && other.hosts.stream().allMatch(this::matchesHost)))
        && (!isExact || other.isExact)
        && (methods.isEmpty() || (!other.methods.isEmpty() && methods.containsAll(other.methods)))
        && headers.entrySet().stream()
            .allMatch(header -> accepts(header.getValue(), other.headers.get(header.getKey())));
  }

  @Override
  public String toString() {
    String shown =
        new String(path.getBytes(ISO_8859_1), UTF_8)
            + (isExact ? "" : path.endsWith("/") ? "**" : "/**");
    // Values are left out, because they may be secrets.
    return (methods.isEmpty() ? "" : String.join(", ", methods) + " ")
        + (hosts.isEmpty() ? "" : String.join(", ", hosts) + " ")
        + shown
        + (headers.isEmpty() ? "" : " with " + String.join(", ", headers.keySet()));
  }
}
