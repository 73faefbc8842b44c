package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.testkit.process.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;

/** A headless Chromium with one page, driven through its DevTools protocol. */
final class Chromium implements AutoCloseable, WebSocket.Listener {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Process process;
  private final WebSocket socket;
  private final StringBuilder received = new StringBuilder();
  private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();

  /** Returns the program, or skips the test if it is not installed. */
  static Path find() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .flatMap(folder ->
            Stream.of("chromium", "chromium-browser", "google-chrome")
                .map(name -> Path.of(folder, name)))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseGet(() -> Assumptions.abort("install the package chromium"));
  }

  Chromium(Path profile) throws IOException {
    int port = FreePorts.next();
    String options =
        "--headless --no-sandbox --disable-gpu --no-first-run --hide-scrollbars --disable-background-networking --disable-component-update";
    ProcessBuilder builder =
        new ProcessBuilder(
            find().toString(), "--user-data-dir=" + profile, "--remote-debugging-port=" + port);
    builder.command().addAll(List.of((options + " about:blank").split(" ")));
    process =
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    Client tools = new Client(URI.create("http://127.0.0.1:" + port), Duration.ofMinutes(1));
    Waits.until(
        "Chromium has a page",
        () ->
            Client.insist(() -> tools.get("", "/json")).findValuesAsText("type").contains("page"));
    JsonNode targets = tools.get("", "/json").join();
    String page =
        targets
            .get(targets.findValuesAsText("type").indexOf("page"))
            .get("webSocketDebuggerUrl")
            .asText();
    socket =
        HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(URI.create(page), this).join();
  }

  void open(URI url, String text) {
    call("Page.navigate", Map.of("url", url.toString()));
    awaitText(text);
  }

  void awaitText(String text) {
    await("document.readyState == 'complete' && document.body.innerText.includes(`" + text + "`)");
  }

  void await(String condition) {
    Awaitility.await(condition)
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(250))
        .until(() -> evaluate(condition).equals("true"));
  }

  void type(String field, String text) {
    evaluate("document.querySelector('[name=" + field + "]').focus()");
    call("Input.insertText", Map.of("text", text));
  }

  void choose(Path file) {
    String input =
        call("Runtime.evaluate", Map.of("expression", "document.querySelector('[type=file]')"))
            .at("/result/result/objectId")
            .asText();
    call("DOM.setFileInputFiles", Map.of("objectId", input, "files", List.of(file.toString())));
  }

  void click(String selector) {
    await("document.querySelector('" + selector + ":not(:disabled)') != null");
    evaluate("document.querySelector('" + selector + "').click()");
  }

  String evaluate(String script) {
    return call("Runtime.evaluate", Map.of("expression", script))
        .at("/result/result/value")
        .asText();
  }

  /** Saves the page in {@code target/screenshots}, and checks that it fits the width. */
  void screenshot(String name, int width, String scheme) throws IOException {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
    call(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    byte[] picture =
        Base64.getDecoder()
            .decode(call("Page.captureScreenshot", Map.of()).at("/result/data").asText());
    Files.write(
        Files.createDirectories(Path.of("target/screenshots"))
            .resolve(name + "-" + width + "-" + scheme + ".png"),
        picture);
    assertThat(evaluate("document.documentElement.scrollWidth"))
        .as("the width of " + name)
        .isEqualTo("" + width);
  }

  private JsonNode call(String method, Map<String, Object> parameters) {
    int id = calls.size();
    calls.put(id, new CompletableFuture<>());
    socket
        .sendText(
            JSON.valueToTree(Map.of("id", id, "method", method, "params", parameters)).toString(),
            true)
        .join();
    return calls.get(id).orTimeout(2, TimeUnit.MINUTES).join();
  }

  @Override
  public CompletionStage<?> onText(WebSocket source, CharSequence part, boolean isLast) {
    received.append(part);
    if (isLast) {
      try {
        JsonNode message = JSON.readTree(received.toString());
        calls
            .getOrDefault(message.path("id").asInt(-1), new CompletableFuture<>())
            .complete(message);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      received.setLength(0);
    }
    source.request(1);
    return null;
  }

  @Override
  public void close() {
    Stream.concat(process.descendants(), Stream.of(process.toHandle()))
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
