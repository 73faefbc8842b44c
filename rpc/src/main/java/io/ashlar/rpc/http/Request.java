package io.ashlar.rpc.http;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The head of an HTTP request.
 *
 * @param headers by their names in lower case; repeated ones are joined
 * @param contentLength 0 if it is unknown
 */
public record Request(
    String method,
    String uri,
    Map<String, String> headers,
    long contentLength,
    boolean keepsAlive,
    boolean expectsContinue) {
  private static final Pattern JSON =
      Pattern.compile(
          "application/json\\s*(;\\s*charset=\"?utf-8\"?\\s*)?", Pattern.CASE_INSENSITIVE);
  private static final Pattern MILLIS = Pattern.compile("[0-9]{1,10}");
  private static final Pattern KEY = Pattern.compile("[a-z0-9._-]+");

  /** The headers that belong to HTTP or to Connect, in both directions. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "connection|keep-alive|host|expect|te|trailer|transfer-encoding|upgrade|accept-encoding|content-(type|length|encoding)|(connect|access-control)-.*");

  /** Returns whether a header stands for an entry of the metadata. */
  static boolean isMetadata(String name) {
    return KEY.matcher(name).matches() && !RESERVED.matcher(name).matches();
  }

  /** Returns the decoded path, or an empty one if it is malformed. */
  public String path() {
    try {
      // Proxies may send the absolute form.
      return new QueryStringDecoder(
              uri.startsWith("/") ? uri : Objects.toString(URI.create(uri).getRawPath(), ""))
          .path();
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  /** Returns why the request is no unary call of the Connect protocol in JSON, or null. */
  public @Nullable Response violation() {
    String type = headers.getOrDefault("content-type", "");
    if (method.equals("POST") && !JSON.matcher(type).matches()) {
      return Response.error(
              415,
              StatusCode.INVALID_ARGUMENT,
              "Content-Type is \"" + type + "\", must be application/json")
          .with("accept-post", Response.JSON);
    }
    String encoding = headers.getOrDefault("content-encoding", "identity");
    if (!encoding.equalsIgnoreCase("identity")) {
      return Response.error(
              StatusCode.UNIMPLEMENTED,
              "Content-Encoding is " + encoding + ", supported is identity")
          .with("accept-encoding", "identity");
    }
    String version = headers.getOrDefault("connect-protocol-version", "1");
    if (!version.equals("1")) {
      return Response.error(
          StatusCode.INVALID_ARGUMENT, "Connect-Protocol-Version is " + version + ", must be 1");
    }
    String timeout = headers.getOrDefault("connect-timeout-ms", "1");
    return MILLIS.matcher(timeout).matches()
        ? null
        : Response.error(
            StatusCode.INVALID_ARGUMENT,
            "Connect-Timeout-Ms is " + timeout + ", must have 1 to 10 digits");
  }

  /** Returns the time-out of a request without a {@link #violation}, or null if it has none. */
  public @Nullable Duration timeout() {
    String millis = headers.get("connect-timeout-ms");
    return millis == null ? null : Duration.ofMillis(Long.parseLong(millis));
  }

  /** Returns the headers as metadata, or null if they take more than the given size. */
  public @Nullable Metadata metadata(int maxBytes) {
    Map<String, String> entries = new LinkedHashMap<>();
    ByteOutput encoded = new ByteOutput(256);
    headers.forEach((name, value) -> {
      String text = value.replace('\t', ' ');
      if (isMetadata(name) && text.chars().noneMatch(Character::isISOControl)) {
        entries.put(name, text);
        encoded.writeText(name);
        encoded.writeText(text);
      }
    });
    return encoded.size() > maxBytes ? null : Metadata.of(entries);
  }
}
