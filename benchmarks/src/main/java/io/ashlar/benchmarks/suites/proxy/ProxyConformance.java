package io.ashlar.benchmarks.suites.proxy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.load.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;

/** Checks that a proxy adds the client's address and keeps its connection to the server open. */
public final class ProxyConformance implements Conformance {
  private static final String EXPECTED = "[127.0.0.1] on 1 connection(s)";

  /** Called by name. */
  public ProxyConformance() {}

  @Override
  public void check(String program) throws IOException {
    List<Integer> ports = new CopyOnWriteArrayList<>();
    HttpServer server = server(ports);
    try (ServerProcess proxy =
        ProxyProcess.start(program, server.getAddress().getPort(), ProxyConformance::isReady)) {
      ports.clear();
      Set<String> addresses = new TreeSet<>();
      for (int request = 0; request < 4; request++) {
        addresses.add(get(proxy.address()));
      }
      judge(addresses + " on " + Set.copyOf(ports).size() + " connection(s)");
    } finally {
      server.stop(0);
    }
  }

  /** Fails unless the server has seen what it should. */
  static void judge(String seen) {
    if (!seen.equals(EXPECTED)) {
      throw new AssertionError("the server saw " + seen + " instead of " + EXPECTED);
    }
  }

  /** Returns the header with the client's address as the body, and records the proxy's ports. */
  private static HttpServer server(List<Integer> ports) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          ports.add(exchange.getRemoteAddress().getPort());
          String address = exchange.getRequestHeaders().getFirst("X-Forwarded-For");
          byte[] body = String.valueOf(address).getBytes(StandardCharsets.US_ASCII);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static String isReady(InetSocketAddress proxy) throws IOException {
    get(proxy);
    return "";
  }

  /** The JDK uses one connection again and again. */
  private static String get(InetSocketAddress proxy) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + proxy.getPort() + "/");
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }
}
