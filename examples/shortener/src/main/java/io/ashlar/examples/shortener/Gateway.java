package io.ashlar.examples.shortener;

import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.network.Cluster;
import io.ashlar.raft.map.ReplicatedMap;
import java.io.IOException;
import java.util.Map;

/** The proxy in front of the instances, which it finds in the registry. */
final class Gateway implements Node {

  private final ReplicatedMap map;
  private final Coordinator coordinator;
  private final ReverseProxy proxy;

  Gateway(Settings settings) throws IOException {
    String yaml =
        """
        listen: "%s:%s"
        admin: none
        warmUp: 0s
        threads: 1
        maxBodySize: 16KiB
        clusters:
          shortener: {source: registry, connectTimeout: %sms}
        routes: [{cluster: shortener}]
        """
            .formatted(
                settings.text("LISTEN", "127.0.0.1"),
                settings.port(8100),
                settings.timeout().toMillis());
    map = ReplicatedMap.connect(Cluster.ofClient(settings.text("MEMBERS")));
    coordinator = RaftCoordinator.of(map, Instance.coordination(settings));
    proxy =
        ReverseProxy.start(
            ProxyConfig.parse("gateway", yaml),
            Map.of("registry", coordinator.registry().source(Instance.SERVICE)));
  }

  @Override
  public void close() {
    proxy.close();
    coordinator.close();
    map.close();
  }
}
