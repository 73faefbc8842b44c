package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Chromium uses a site while it is being changed. Runs if {@code -Dashlar.chromium} names the
 * program.
 */
@Tag("long")
class BrowserTest {
  private static final String PAGE =
      """
      <script>
      const report = (event) => fetch('/report/' + event);
      for (const server of ['a', 'b']) {
        const socket = new WebSocket(`wss://${location.host}/${server}/socket`);
        socket.onmessage = (message) => report(`socket-${server}-${message.data}`);
        socket.onclose = () => report(`socket-${server}-ended`);
        const events = new EventSource(`/${server}/events`);
        events.onmessage = (message) => report(`events-${server}-${message.data}`);
        events.onerror = () => { events.close(); report(`events-${server}-ended`); };
      }
      for (const host of ['shop.example', 'img.example']) (async () => {
        for (;;) {
          const response = await fetch(`https://${host}:${location.port}/item`, {cache: 'no-store'}).catch(() => null);
          if (!response?.ok || await response.text().catch(() => '') !== 'item') report('failed');
          await new Promise((resolve) => setTimeout(resolve, 10));
        }
      })();
      </script>
      """;

  private final Set<String> reports = ConcurrentHashMap.newKeySet();
  private final List<String> items = new CopyOnWriteArrayList<>();
  private final Map<String, OutputStream> streams = new ConcurrentHashMap<>();

  private boolean serve(String request, OutputStream out) throws IOException {
    String path = request.split(" ", -1)[1];
    String response =
        Origin.response(200, path.equals("/") ? PAGE : "item")
            .replace(
                "Status\r\n",
                "OK\r\nContent-Type: text/html\r\nAccess-Control-Allow-Origin: *\r\n");
    if (path.endsWith("/socket")) {
      String key =
          request.replaceAll("(?s).*Sec-WebSocket-Key: (\\S+).*", "$1")
              + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
      byte[] hash =
          assertDoesNotThrow(() -> MessageDigest.getInstance("SHA-1"))
              .digest(key.getBytes(ISO_8859_1));
      response =
          "HTTP/1.1 101 Go\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: "
              + Base64.getEncoder().encodeToString(hash)
              + "\r\n\r\n\u0081\u0004open";
    } else if (path.endsWith("/events")) {
      response = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: open\n\n";
    } else if (path.startsWith("/report/")) {
      reports.add(path.substring(8));
    } else if (path.equals("/item")) {
      items.add(request);
    }
    streams.put(path, out);
    out.write(response.getBytes(ISO_8859_1));
    return true;
  }

  private void awaitProgress(String... expected) {
    int before = items.size();
    await()
        .untilAsserted(() -> {
          assertThat(reports).containsAll(List.of(expected));
          assertThat(items.size()).isGreaterThan(before + 20);
        });
  }

  @Test
  void onlyTheStreamsOfAKilledServerEnd(@TempDir Path folder) throws Exception {
    String chromium = System.getProperty("ashlar.chromium", "");
    assumeTrue(
        !chromium.isEmpty(),
        "-Dashlar.chromium does not name the program (Debian package chromium)");
    Certificates ca = new Certificates(folder);
    String certificates =
        ca.issue("shop", "shop", "shop.example") + ", " + ca.issue("img", "img", "img.example");
    String yaml =
        """
        listen: {address: '127.0.0.1:0', certificates: [%s]}
        timeout: %s
        clusters: {a: {endpoints: '%3$s'}, b: {endpoints: '%4$s'}, all: {endpoints: ['%3$s', '%4$s']}}
        routes: [{path: /a, cluster: a}, {path: /b, cluster: b}, {host: [shop.example, img.example], cluster: all}]
        """;
    try (Origin a = new Origin(this::serve);
        Origin b = new Origin(this::serve);
        ReverseProxy proxy = Proxies.start(yaml, certificates, "5m", a, b)) {
      Process browser =
          new ProcessBuilder(
                  chromium,
                  "--headless",
                  "--no-sandbox",
                  "--disable-gpu",
                  "--no-proxy-server",
                  "--disable-background-networking",
                  "--ignore-certificate-errors",
                  "--remote-debugging-port=0",
                  "--host-resolver-rules=MAP *.example 127.0.0.1, MAP * ~NOTFOUND",
                  "--user-data-dir=" + folder.resolve("profile"),
                  "https://shop.example:" + proxy.address().getPort() + "/")
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        awaitProgress("socket-a-open", "socket-b-open", "events-a-open", "events-b-open");
        ca.issue("shop", "renewed", "shop.example");
        await().until(() -> ca.subject(proxy.address(), "shop.example").equals("CN=renewed"));
        assertThat(proxy.reload(Proxies.yaml(yaml, certificates, "6m", a, b))).isNotEmpty();
        awaitProgress();
        assertThat(reports).hasSize(4);

        b.stop();
        streams.get("/a/socket").write("\u0081\u0005alive".getBytes(ISO_8859_1));
        streams.get("/a/events").write("data: alive\n\n".getBytes(ISO_8859_1));
        awaitProgress("socket-b-ended", "events-b-ended", "socket-a-alive", "events-a-alive");

        assertThat(reports).doesNotContain("failed", "socket-a-ended", "events-a-ended");
        assertThat(items)
            .allMatch(request -> request.contains("Via: 2 "))
            .anyMatch(request -> request.contains("Host: img.example"));
      } finally {
        List<ProcessHandle> all =
            Stream.concat(Stream.of(browser.toHandle()), browser.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        browser.waitFor();
      }
    }
  }
}
