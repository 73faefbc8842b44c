package io.ashlar.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.testkit.process.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A headless Chromium, driven through its DevTools protocol. */
public final class Chromium implements AutoCloseable, WebSocket.Listener {
  private static final JsonMapper JSON = JsonMapper.shared();

  private final Process process;
  private final WebSocket socket;
  private final StringBuilder received = new StringBuilder();
  private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();

  /** Starts the browser, or skips the test if it is not installed. */
  public Chromium(Path profile) throws IOException {
    Optional<Path> program =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .flatMap(folder ->
                Stream.of("chromium", "chromium-browser", "google-chrome")
                    .map(name -> Path.of(folder, name)))
            .filter(Files::isExecutable)
            .findFirst();
    Assumptions.assumeTrue(program.isPresent(), "install the package chromium");
    int port = FreePorts.next();
    List<String> command =
        new ArrayList<>(
            List.of(
                program.get().toString(),
                "--user-data-dir=" + profile,
                "--remote-debugging-port=" + port));
    command.addAll(
        List.of(
            "--headless --disable-gpu --disable-quic --no-first-run --hide-scrollbars --disable-background-networking --disable-component-update --disable-sync about:blank"
                .split(" ")));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox");
    }
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    Visitor tools = new Visitor(URI.create("http://127.0.0.1:" + port), client, reply -> {});
    String page =
        Awaitility.await()
            .atMost(Duration.ofMinutes(2))
            .ignoreExceptions()
            .until(
                () -> tools.call("PUT", "/json/new", "").text("webSocketDebuggerUrl"),
                url -> !url.isEmpty());
    socket = client.newWebSocketBuilder().buildAsync(URI.create(page), this).join();
  }

  public void open(URI url) {
    call("Page.navigate", Map.of("url", url.toString()));
  }

  public void awaitText(String text) {
    RunningShop.eventually(() ->
        assertThat(evaluate("document.readyState == 'complete' ? document.body.innerText : ''"))
            .contains(text));
  }

  void type(String field, String text) {
    evaluate("document.querySelector('[name=" + field + "]').focus()");
    call("Input.insertText", Map.of("text", text));
  }

  void click(String selector) {
    evaluate("document.querySelector('" + selector + "').click()");
  }

  public String evaluate(String script) {
    return call("Runtime.evaluate", Map.of("expression", script))
        .at("/result/result/value")
        .asString("");
  }

  /** Saves the page as it looks in a width and a color scheme. */
  void screenshot(Path file, int width, String scheme) throws IOException {
    resize(width, 760);
    call(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    screenshot(file);
  }

  public void resize(int width, int height) {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  public void screenshot(Path file) throws IOException {
    Files.write(
        file,
        Base64.getDecoder()
            .decode(call("Page.captureScreenshot", Map.of()).at("/result/data").asString()));
  }

  private JsonNode call(String method, Map<String, Object> parameters) {
    int id = calls.size();
    calls.put(id, new CompletableFuture<>());
    socket
        .sendText(
            JSON.writeValueAsString(Map.of("id", id, "method", method, "params", parameters)), true)
        .join();
    return calls.get(id).orTimeout(2, TimeUnit.MINUTES).join();
  }

  @Override
  public CompletionStage<?> onText(WebSocket source, CharSequence part, boolean isLast) {
    received.append(part);
    if (isLast) {
      JsonNode message = JSON.readTree(received.toString());
      received.setLength(0);
      if (message.has("id")) {
        calls.get(message.get("id").asInt()).complete(message);
      }
    }
    source.request(1);
    return null;
  }

  @Override
  public void close() {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
