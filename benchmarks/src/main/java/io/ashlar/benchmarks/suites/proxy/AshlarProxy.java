package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import java.io.IOException;

/** Our proxy as a process: in front of one server, with its default options. */
public final class AshlarProxy {
  /** The system property with the port of the server. */
  static final String ORIGIN = "ashlar.origin";

  /** The system property with further options. The tests leave out the proxy's own warm-up. */
  static final String OPTIONS = "ashlar.proxy.options";

  private AshlarProxy() {}

  /** Serves on the given port until the process ends. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int origin = Integer.parseInt(System.getProperty(ORIGIN, "0"));
    ReverseProxy.start(config(Integer.parseInt(arguments[0]), origin));
    Thread.currentThread().join();
  }

  /** Returns the configuration of a proxy on a port, in front of the server on another one. */
  static ProxyConfig config(int port, int origin) {
    return ProxyConfig.parse(
        "benchmark",
        """
        %s
        listen: 127.0.0.1:%d
        admin: 127.0.0.1:0
        clusters: {origin: {endpoints: ["127.0.0.1:%d"]}}
        routes: [{cluster: origin}]
        """
            .formatted(System.getProperty(OPTIONS, ""), port, origin));
  }
}
