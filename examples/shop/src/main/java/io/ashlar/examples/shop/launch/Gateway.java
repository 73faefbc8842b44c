package io.ashlar.examples.shop.launch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.network.Cluster;
import io.ashlar.raft.map.ReplicatedMap;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.ClassPathResource;

/** Ashlar's reverse proxy, which ends TLS and finds the services in the registry. */
final class Gateway {
  private Gateway() {}

  /**
   * Runs the proxy. The arguments are the registry, the port, the data directory, the port for
   * metrics, the share of sampled traces, and the access log.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    String yaml =
        new ClassPathResource("proxy.yaml")
            .getContentAsString(UTF_8)
            .replace("${PORT}", arguments[1])
            .replace("${DATA}", arguments[2])
            .replace("${METRICS_PORT}", arguments[3])
            .replace("${SAMPLING}", arguments[4])
            .replace("${ACCESS_LOG}", arguments[5]);
    try (Coordinator coordinator =
        RaftCoordinator.of(ReplicatedMap.connect(Cluster.ofClient(arguments[0])))) {
      Map<String, EndpointSource> sources = new HashMap<>();
      Deployment.PARTS.forEach(
          part -> sources.put(part, coordinator.registry().source(part + "-web")));
      try (ReverseProxy proxy =
          ReverseProxy.start(ProxyConfig.parse("proxy.yaml", yaml), sources)) {
        LoggerFactory.getLogger(Gateway.class).info("{} is running", proxy);
        new CountDownLatch(1).await();
      }
    }
  }
}
