package io.ashlar.conventions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * A headless Chromium with one page, driven through its DevTools protocol. It needs Jackson on the
 * class path. Its check of accessibility needs axe-core in a folder of {@code NODE_PATH}. Not
 * thread-safe.
 */
public final class Chromium implements AutoCloseable, WebSocket.Listener {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Optional<Path> axe = find("NODE_PATH", "axe-core/axe.min.js");
  private final Process process;
  private final WebSocket socket;
  private final StringBuilder received = new StringBuilder();
  private final Map<Integer, CompletableFuture<JsonNode>> calls = new ConcurrentHashMap<>();

  /** Skips the test unless the browser is installed. */
  public static void assumeInstalled() {
    program();
  }

  private static Path program() {
    return find("PATH", "chromium", "chromium-browser", "google-chrome")
        .orElseGet(() -> Assumptions.abort("install the package chromium"));
  }

  private static Optional<Path> find(String variable, String... names) {
    return Stream.of(System.getenv().getOrDefault(variable, "").split(File.pathSeparator, -1))
        .flatMap(folder -> Stream.of(names).map(name -> Path.of(folder, name)))
        .filter(Files::isRegularFile)
        .findFirst();
  }

  /**
   * Starts the browser with its files in a new folder, or skips the test if it is not installed.
   */
  public Chromium(Path profile) throws IOException {
    String options =
        "--headless --no-sandbox --disable-gpu --no-first-run --hide-scrollbars --remote-debugging-port=0"
            + " --disable-background-networking --disable-component-update --disable-popup-blocking about:blank";
    ProcessBuilder builder = new ProcessBuilder(program().toString(), "--user-data-dir=" + profile);
    builder.command().addAll(List.of(options.split(" ")));
    process =
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    String page =
        Awaitility.await()
            .atMost(Duration.ofMinutes(3))
            .ignoreExceptions()
            .until(() -> addressOfPage(profile), Objects::nonNull);
    socket =
        HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(URI.create(page), this).join();
  }

  private static String addressOfPage(Path profile) throws IOException {
    String port = Files.readAllLines(profile.resolve("DevToolsActivePort")).get(0);
    try (var list = URI.create("http://127.0.0.1:" + port + "/json").toURL().openStream()) {
      JsonNode targets = JSON.readTree(list);
      return targets
          .get(targets.findValuesAsText("type").indexOf("page"))
          .get("webSocketDebuggerUrl")
          .asText();
    }
  }

  /** Loads a page, and waits until it shows a text. */
  public void open(URI url, String text) {
    evaluate("document.body.replaceChildren()"); // The previous page may have the same text.
    call("Page.navigate", Map.of("url", url.toString()));
    awaitText(text);
  }

  /** Waits until the page has loaded and shows a text. */
  public void awaitText(String text) {
    await("document.readyState == 'complete' && document.body.innerText.includes(`" + text + "`)");
  }

  /** Waits until a JavaScript expression is true. */
  public void await(String condition) {
    Awaitility.await(condition)
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(250))
        .until(() -> evaluate(condition).equals("true"));
  }

  /** Types into the field with a name. */
  public void type(String field, String text) {
    evaluate("document.querySelector('[name=" + field + "]').focus()");
    call("Input.insertText", Map.of("text", text));
  }

  /** Selects a file in the page's file input. */
  public void choose(Path file) {
    String input =
        call("Runtime.evaluate", Map.of("expression", "document.querySelector('[type=file]')"))
            .at("/result/result/objectId")
            .asText();
    call("DOM.setFileInputFiles", Map.of("objectId", input, "files", List.of(file.toString())));
  }

  /** Waits until an element is enabled, and clicks it. */
  public void click(String selector) {
    await("document.querySelector('" + selector + ":not(:disabled)') != null");
    evaluate("document.querySelector('" + selector + "').click()");
  }

  /** Clicks an element twice, as quickly as a person does. */
  public void doubleClick(String selector) {
    await("document.querySelector('" + selector + ":not(:disabled)') != null");
    // Each click looks its element up again, because a live update may have replaced it.
    String clicks =
        """
        (selector => {
          const click = detail => document.querySelector(selector)?.dispatchEvent(
              new MouseEvent('click', {bubbles: true, cancelable: true, detail}));
          click(1);
          setTimeout(click, 40, 2);
        })
        """;
    evaluate(clicks + "('" + selector + "')");
  }

  /** {@return the value of a JavaScript expression or promise, or an empty string if it throws} */
  public String evaluate(String script) {
    return call("Runtime.evaluate", Map.of("expression", script, "awaitPromise", true))
        .at("/result/result/value")
        .asText();
  }

  /**
   * Saves the page in {@code target/screenshots} as it looks on a phone, and on a desktop in both
   * color schemes. Fails if it is too wide, or if axe-core has a serious or critical finding.
   */
  public void inspect(String name) throws IOException {
    if (axe.isPresent()) {
      evaluate(Files.readString(axe.get()));
    } else {
      System.out.println(
          "The accessibility of "
              + name
              + " is not checked: run npm install axe-core, and set NODE_PATH to its node_modules");
    }
    inspect(name, 320, "light");
    inspect(name, 1_280, "dark");
    inspect(name, 1_280, "light");
  }

  private void inspect(String name, int width, String scheme) throws IOException {
    String view = name + "-" + width + "-" + scheme;
    resize(width, 800);
    call(
        "Emulation.setEmulatedMedia",
        Map.of(
            "features",
            List.of(
                Map.of("name", "prefers-color-scheme", "value", scheme),
                Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
    screenshot(view);
    Assertions.assertEquals(
        "" + width, evaluate("document.documentElement.scrollWidth"), "the width of " + view);
    String findings =
        """
        axe.run().then(result => JSON.stringify(result.violations
            .filter(rule => ['serious', 'critical'].includes(rule.impact))
            .map(rule => rule.id + ': ' + rule.nodes.map(node => node.target))))
        """;
    if (axe.isPresent()) {
      Assertions.assertEquals("[]", evaluate(findings), "the accessibility of " + view);
    }
  }

  /** Sets the size of the window in pixels. */
  public void resize(int width, int height) {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Saves the window as {@code target/screenshots/NAME.png}. */
  public void screenshot(String name) throws IOException {
    String picture = call("Page.captureScreenshot", Map.of()).at("/result/data").asText();
    Files.write(
        Files.createDirectories(Path.of("target/screenshots")).resolve(name + ".png"),
        Base64.getDecoder().decode(picture));
  }

  private JsonNode call(String method, Map<String, Object> parameters) {
    int id = calls.size();
    CompletableFuture<JsonNode> response = new CompletableFuture<>();
    calls.put(id, response);
    socket
        .sendText(
            JSON.valueToTree(Map.of("id", id, "method", method, "params", parameters)).toString(),
            true)
        .join();
    return response.orTimeout(2, TimeUnit.MINUTES).join();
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
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public void close() {
    Stream.concat(process.descendants(), Stream.of(process.toHandle()))
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
