package io.ashlar.rpc.http;

import io.ashlar.rpc.StatusCode;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The origins whose scripts may call a server. Browsers ask before each POST of JSON, so other
 * origins cannot even send a call. Cookies are never allowed.
 *
 * @param origins as browsers send them, or {@code *} for all
 */
public record Cors(Set<String> origins) {
  private static final Pattern ORIGIN =
      Pattern.compile("\\*|[a-z][a-z0-9+.-]*://[a-z0-9.:\\[\\]_-]+");

  /** Chromium's maximum. */
  private static final String MAX_AGE_SECONDS = "7200";

  public Cors {
    origins = Set.copyOf(origins);
    for (String origin : origins) {
      if (!ORIGIN.matcher(origin).matches()) {
        throw new IllegalArgumentException(
            "origin="
                + origin
                + ", must be * or look like https://shop.example:8443, in lower case and without a path");
      }
    }
  }

  private @Nullable String allowedOrigin(Request request) {
    String origin = request.headers().get("origin");
    return origin == null
        ? null
        : origins.contains("*") ? "*" : origins.contains(origin) ? origin : null;
  }

  /** Returns the response to a preflight request, or null for other requests. */
  public @Nullable Response preflight(Request request) {
    if (!request.method().equals("OPTIONS") || !request.headers().containsKey("origin")) {
      return null;
    }
    if (allowedOrigin(request) == null) {
      return Response.error(
          StatusCode.PERMISSION_DENIED, "the origin is not among the allowedOrigins of the server");
    }
    return Response.text(204, "")
        .with("access-control-allow-methods", "GET, POST")
        .with(
            "access-control-allow-headers",
            request
                .headers()
                .getOrDefault("access-control-request-headers", "content-type")
                .replaceAll("[^-\\w., ]", ""))
        .with("access-control-max-age", MAX_AGE_SECONDS);
  }

  /** Adds the headers that let a script read a response. */
  public Response apply(Request request, Response response) {
    if (origins.isEmpty()) {
      return response;
    }
    String origin = allowedOrigin(request);
    Response varying = response.with("vary", "origin");
    return origin == null
        ? varying
        : varying
            .with("access-control-allow-origin", origin)
            .with("access-control-expose-headers", String.join(", ", response.headers().keySet()));
  }
}
