package io.ashlar.examples.shop.observe;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Requests with JSON to the monitoring servers. Any status but 2xx is an exception. */
public final class Http {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private Http() {}

  /** Fetches a page. */
  public static String text(URI url) throws IOException {
    return send(HttpRequest.newBuilder(url));
  }

  /** Fetches a document. */
  public static JsonNode get(URI url) throws IOException {
    return JsonMapper.shared().readTree(text(url));
  }

  static JsonNode send(String method, URI url, String json) throws IOException {
    return JsonMapper.shared()
        .readTree(
            send(
                HttpRequest.newBuilder(url)
                    .header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(json))));
  }

  /** {@return a value for a query string} */
  public static String encode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  private static String send(HttpRequest.Builder builder) throws IOException {
    HttpRequest request = builder.timeout(Duration.ofSeconds(30)).build();
    try {
      HttpResponse<String> response = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() / 100 != 2) {
        throw new IOException(
            request + " has returned " + response.statusCode() + ": " + response.body());
      }
      return response.body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(request.toString());
    }
  }
}
