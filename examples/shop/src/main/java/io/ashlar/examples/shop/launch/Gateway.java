package io.ashlar.examples.shop.launch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.network.Cluster;
import io.ashlar.raft.map.ReplicatedMap;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.io.ClassPathResource;

/** Ashlar's reverse proxy, which terminates TLS and finds the services in the registry. */
final class Gateway implements Node {
  private final Coordinator coordinator;
  private final ReverseProxy proxy;

  Gateway(Settings settings) throws IOException {
    String yaml = new ClassPathResource("proxy.yaml").getContentAsString(UTF_8);
    for (String name :
        List.of("PORT", "INTERNAL_PORT", "METRICS_PORT", "DATA", "SAMPLING", "ACCESS_LOG")) {
      yaml = yaml.replace("${" + name + "}", settings.text(name));
    }
    coordinator =
        RaftCoordinator.of(ReplicatedMap.connect(Cluster.ofClient(settings.text("REGISTRY"))));
    Map<String, EndpointSource> sources = new HashMap<>();
    for (String part : Deployment.PARTS) {
      sources.put(part, coordinator.registry().source(part + "-web"));
    }
    proxy = ReverseProxy.start(ProxyConfig.parse("proxy.yaml", yaml), sources);
  }

  @Override
  public void close() {
    proxy.close();
    coordinator.close();
  }
}
