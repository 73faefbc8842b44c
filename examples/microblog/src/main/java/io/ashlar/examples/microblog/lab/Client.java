package io.ashlar.examples.microblog.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.platform.RequestException;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client of the JSON API. Thread-safe. */
public final class Client {
  private static final JsonMapper JSON = new JsonMapper();

  private final URI site;
  private final Duration timeout;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Creates a client whose requests have a time limit. */
  public Client(URI site, Duration timeout) {
    this.site = site;
    this.timeout = timeout;
  }

  /** Reads a page as the user of a token. The future fails unless the status is 200. */
  public CompletableFuture<JsonNode> get(String token, String path) {
    return send(request(token, path));
  }

  /** Posts a form. The {@code fields} alternate between names and values. */
  public CompletableFuture<JsonNode> post(String token, String path, String... fields) {
    StringJoiner form = new StringJoiner("&");
    for (int i = 0; i < fields.length; i += 2) {
      form.add(fields[i] + "=" + URLEncoder.encode(fields[i + 1], UTF_8));
    }
    return send(
        request(token, path)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form.toString())));
  }

  /** Posts a text with an image. */
  public CompletableFuture<JsonNode> upload(String token, String text, String key, byte[] image) {
    String boundary = UUID.randomUUID().toString();
    String part = "--" + boundary + "\r\nContent-Disposition: form-data; name=";
    String head =
        part
            + "\"text\"\r\n\r\n"
            + text
            + "\r\n"
            + part
            + "\"key\"\r\n\r\n"
            + key
            + "\r\n"
            + part
            + "\"image\"; filename=\"image\"\r\n\r\n";
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    Stream.of(head.getBytes(UTF_8), image, ("\r\n--" + boundary + "--\r\n").getBytes(UTF_8))
        .forEach(body::writeBytes);
    return send(
        request(token, "/posts")
            .header("Content-Type", "multipart/form-data; boundary=" + boundary)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray())));
  }

  /**
   * Retries a request until it succeeds, for up to {@link Settings#maxWait}. The request must be
   * idempotent.
   */
  public static JsonNode insist(Supplier<CompletableFuture<JsonNode>> request) {
    long start = System.nanoTime();
    while (true) {
      try {
        return request.get().join();
      } catch (CompletionException e) {
        if (Waits.secondsSince(start) > Settings.ofEnvironment().maxWait().toSeconds()) {
          throw e;
        }
        Waits.sleep(Duration.ofMillis(200));
      }
    }
  }

  private HttpRequest.Builder request(String token, String path) {
    return HttpRequest.newBuilder(site.resolve(path))
        .timeout(timeout)
        .header("Accept", "application/json")
        .header("Authorization", "Bearer " + token);
  }

  private CompletableFuture<JsonNode> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(Client::parse);
  }

  private static JsonNode parse(HttpResponse<String> response) {
    if (response.statusCode() != 200) {
      throw new RequestException(
          response.statusCode(), response.statusCode() + " " + response.body().strip());
    }
    return JSON.readTree(response.body());
  }
}
