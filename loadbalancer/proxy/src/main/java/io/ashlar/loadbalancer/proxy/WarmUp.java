package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ashlar.loadbalancer.proxy.admin.MetricsPage;
import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.config.Transport;
import io.ashlar.loadbalancer.proxy.listener.Engine;
import io.ashlar.loadbalancer.proxy.log.AccessLog;
import io.ashlar.resilience.concurrent.Threads;
import io.netty.channel.EventLoopGroup;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the JIT compiler with synthetic requests before the proxy accepts clients.
 *
 * <p>A JVM interprets code until it has run a few thousand times, and compiles it while it runs. So
 * the first requests of a new process would take many times longer than later ones. Here, a small
 * client sends them through the real code to a small server, both on the loopback interface. Real
 * clusters, statistics and logs are not involved.
 */
final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  private static final int CLIENTS = 8;
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final String BROWSER_HEADERS =
      """
      Host: warm-up\r
      User-Agent: Mozilla/5.0 (X11; Linux x86_64)\r
      Accept: text/html,*/*;q=0.8\r
      Accept-Encoding: gzip, deflate\r
      Connection: keep-alive\r
      """;

  /** The usual forms of a request. */
  private static final List<String> REQUESTS =
      List.of(
          "GET /a HTTP/1.1\r\nHost: warm-up\r\n\r\n",
          "GET /a/b?c=d HTTP/1.1\r\n" + BROWSER_HEADERS + "Cookie: a=b; c=d\r\n\r\n",
          "POST /a HTTP/1.1\r\n" + BROWSER_HEADERS + "Content-Length: 10\r\n\r\n0123456789",
          "GET /chunked HTTP/1.1\r\n" + BROWSER_HEADERS + "\r\n");

  private static final String FIXED_LENGTH_RESPONSE =
      "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 2\r\n\r\nok";
  private static final String CHUNKED_RESPONSE =
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n";

  private final long deadlineNanos;

  private WarmUp(Duration duration) {
    this.deadlineNanos = System.nanoTime() + duration.toNanos();
  }

  /** Runs the warm-up, and blocks for its configured duration. Skips it if no port is free. */
  static void run(EventLoopGroup group, Settings settings) {
    if (settings.warmUp().isZero()) {
      return;
    }
    try {
      new WarmUp(settings.warmUp()).serve(group, settings.transport());
    } catch (IOException e) {
      LOG.warn("the first requests will be slow, because the warm-up has failed", e);
    }
  }

  private void serve(EventLoopGroup group, Transport transport) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket server = new ServerSocket(0, CLIENTS, loopback)) {
      start("server", () -> accept(server));
      String yaml =
          """
          listen: 127.0.0.1:0
          transport: %s
          drainTimeout: 0s
          clusters: {a: {endpoints: ['127.0.0.1:%s']}}
          routes: [{path: /a, cluster: a}, {cluster: a}]
          """
              .formatted(transport.name(), server.getLocalPort());
      Settings settings = Settings.parse(yaml, Map.of());
      Engine engine = new Engine(group, settings, AccessLog.open(null), System::nanoTime);
      try {
        new MetricsPage(engine); // Registers the timers, so that their code is warmed up too.
        engine.start(Map.of());
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
          clients.add(start("client", () -> request(engine.context().addresses().get(0))));
        }
        clients.forEach(WarmUp::join);
      } finally {
        engine.close();
      }
    }
  }

  private static Thread start(String name, Task task) {
    Thread thread =
        Threads.daemon(
            "ashlar-warm-up-" + name,
            () -> {
              try {
                task.run();
              } catch (IOException e) {
                LOG.debug("a warm-up thread stopped after an I/O error", e);
              }
            });
    thread.start();
    return thread;
  }

  /** A part of the warm-up in a thread of its own. */
  @FunctionalInterface
  private interface Task {
    void run() throws IOException;
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void request(InetSocketAddress proxy) throws IOException {
    try (Socket socket = new Socket(proxy.getAddress(), proxy.getPort())) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      InputStream in = socket.getInputStream();
      for (int i = 0; System.nanoTime() - deadlineNanos < 0; i++) {
        String request = REQUESTS.get(i % REQUESTS.size());
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        int length =
            (request.contains("/chunked") ? CHUNKED_RESPONSE : FIXED_LENGTH_RESPONSE).length();
        if (in.readNBytes(length).length < length) {
          return;
        }
      }
    }
  }

  private static void accept(ServerSocket server) throws IOException {
    while (true) {
      Socket socket = server.accept();
      start("server", () -> respond(socket));
    }
  }

  private static void respond(Socket socket) throws IOException {
    try (socket) {
      socket.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      OutputStream out = socket.getOutputStream();
      StringBuilder line = new StringBuilder();
      String response = FIXED_LENGTH_RESPONSE;
      int bodyBytes = 0;
      for (int next = in.read(); next >= 0; next = in.read()) {
        line.append((char) next);
        if (next == '\n') {
          if (line.length() == 2) { // An empty line (CRLF) ends the request head.
            in.skipNBytes(bodyBytes);
            out.write(response.getBytes(ISO_8859_1));
            response = FIXED_LENGTH_RESPONSE;
            bodyBytes = 0;
          } else if (line.indexOf("GET /chunked") == 0) {
            response = CHUNKED_RESPONSE;
          } else if (line.indexOf("Content-Length: 10") == 0) {
            bodyBytes = 10;
          }
          line.setLength(0);
        }
      }
    }
  }
}
