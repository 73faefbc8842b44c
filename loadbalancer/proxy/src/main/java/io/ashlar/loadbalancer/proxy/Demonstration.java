package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.resilience.concurrent.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Three small servers on this machine, one of them slow, and a configuration for them. */
final class Demonstration implements AutoCloseable {
  private static final int[] RESPONSE_DELAYS_MILLIS = {1, 2, 20};

  private final List<HttpServer> servers = new ArrayList<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Threads.daemonFactory("ashlar-proxy-demonstration"));

  Demonstration() throws IOException {
    for (int millis : RESPONSE_DELAYS_MILLIS) {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      byte[] text = ("Hello from server " + (servers.size() + 1) + "\n").getBytes(UTF_8);
      server.createContext(
          "/",
          exchange -> {
            try (exchange) {
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
              exchange.sendResponseHeaders(200, text.length);
              exchange.getResponseBody().write(text);
            }
          });
      server.setExecutor(threads);
      server.start();
      servers.add(server);
    }
  }

  /** Returns the configuration of a proxy for these servers. */
  ProxyConfig config(int port, int adminPort) {
    List<String> endpoints =
        servers.stream().map(server -> "127.0.0.1:" + server.getAddress().getPort()).toList();
    return ProxyConfig.parse(
        "demonstration",
        """
        listen: 127.0.0.1:%s
        admin: 127.0.0.1:%s
        warmUp: 0s
        clusters:
          demo:
            endpoints: %s
            check: /
            policy: peak-ewma
        routes:
          - cluster: demo
        """
            .formatted(port, adminPort, endpoints));
  }

  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
    threads.shutdownNow();
  }
}
