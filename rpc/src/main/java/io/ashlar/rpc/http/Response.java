package io.ashlar.rpc.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.StatusCode;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * An HTTP response. Failures have the body and the status that the Connect protocol specifies.
 *
 * @param headers by their names in lower case
 */
public record Response(int status, Map<String, String> headers, ByteInput body) {
  static final String JSON = "application/json";

  /** Returns a successful response; a method without a result has an empty object. */
  public static Response result(ByteOutput json) {
    return json.size() == 0
        ? of(200, JSON, "{}")
        : new Response(
            200, Map.of("content-type", JSON), new ByteInput(json.array(), 0, json.size()));
  }

  public static Response text(int status, String text) {
    return of(status, "text/plain", text);
  }

  private static Response of(int status, String type, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return new Response(
        status, Map.of("content-type", type), new ByteInput(bytes, 0, bytes.length));
  }

  public static Response error(StatusCode code, String message) {
    return error(statusOf(code), code, message);
  }

  /** Returns a failure that HTTP has a status of its own for. */
  public static Response error(int status, StatusCode code, String message) {
    return of(status, JSON, "{" + membersOf(code, message) + "}");
  }

  /**
   * Returns a failure with a detail. Connect requires its bytes in {@code value}, and allows a
   * readable copy in {@code debug}.
   */
  public static Response error(StatusCode code, String message, String type, byte[] json) {
    String value = Base64.getEncoder().withoutPadding().encodeToString(json);
    String detail =
        "{\"type\":"
            + quoted(type)
            + ",\"value\":\""
            + value
            + "\",\"debug\":"
            + new String(json, UTF_8)
            + "}";
    return of(
        statusOf(code), JSON, "{" + membersOf(code, message) + ",\"details\":[" + detail + "]}");
  }

  private static String membersOf(StatusCode code, String message) {
    String name = code == StatusCode.CANCELLED ? "canceled" : code.name().toLowerCase(Locale.ROOT);
    return "\"code\":\"" + name + "\",\"message\":" + quoted(message);
  }

  /** Errors are also sent by servers without a JSON library. */
  private static String quoted(String text) {
    StringBuilder json = new StringBuilder("\"");
    text.chars()
        .forEach(c -> {
          if (c < ' ') {
            json.append(String.format("\\u%04x", c));
          } else {
            json.append(c == '"' || c == '\\' ? "\\" : "").append((char) c);
          }
        });
    return json.append('"').toString();
  }

  private static int statusOf(StatusCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }

  /** Returns this response with another header. */
  public Response with(String name, String value) {
    Map<String, String> all = new LinkedHashMap<>(headers);
    all.put(name, value);
    return new Response(status, all, body);
  }

  /** Returns this response with metadata as headers, except those that would change its framing. */
  public Response with(Metadata metadata) {
    Map<String, String> all = new LinkedHashMap<>(metadata.asMap());
    all.keySet().removeIf(name -> !Request.isMetadata(name));
    all.putAll(headers);
    return new Response(status, all, body);
  }
}
