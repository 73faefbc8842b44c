package io.ashlar.examples.microblog.node;

import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.ServiceRegistry;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.image.Edge;
import io.ashlar.examples.microblog.image.Origin;
import io.ashlar.examples.microblog.platform.Certificates;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.Resources;
import io.ashlar.examples.microblog.platform.Servers;
import io.ashlar.examples.microblog.platform.Startup;
import io.ashlar.examples.microblog.platform.Telemetry;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcServer;
import io.javalin.Javalin;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The process that browsers reach: Ashlar's proxy, and the edge cache for images. */
public final class Gateway implements Node {
  static final String EDGE = "edge";

  private final Timeouts timeouts;
  private final Telemetry telemetry;
  private final ReplicatedMap map;
  private final Coordinator coordinator;
  private final Transport transport;
  private final RpcClient origin;
  private final RpcServer purges;
  private final Javalin images;
  private final ReverseProxy proxy;

  /** Starts to serve. It finds the instances in the registry, which may start later. */
  public Gateway(Settings settings) throws IOException {
    timeouts = new Timeouts(settings.timeout());
    int port = settings.number("PORT", 8080, 65_532);
    String host = settings.text("HOST", "127.0.0.1");
    String sampling = settings.text("TRACE_SAMPLING", "0.1");
    if (!sampling.matches("0(\\.[0-9]+)?|1(\\.0+)?")) {
      throw new IllegalArgumentException(
          "EXAMPLE_TRACE_SAMPLING=" + sampling + " must be from 0 to 1");
    }
    Startup.awaitOwnName(host);
    String yaml =
        Resources.text(Gateway.class, "proxy.yaml")
            .replace("$LISTEN", settings.text("LISTEN", "127.0.0.1") + ":" + port)
            .replace("$EDGE", host + ":" + (port + 1))
            .replace("$METRICS", host + ":" + (port + 3))
            .replace("$SAMPLING", sampling)
            .replace("$STEP", timeouts.step().toMillis() + "ms")
            .replace("$READ", timeouts.read().toMillis() + "ms")
            .replace("$TOTAL", timeouts.total().toMillis() + "ms");
    Certificates certificates = new Certificates(settings);
    ProxyConfig routes = ProxyConfig.parse("proxy.yaml", certificates.fillIn(yaml));
    telemetry = new Telemetry(settings);
    map = ReplicatedMap.connect(certificates.secure(Cluster.ofClient(settings.text("MEMBERS"))));
    coordinator = RaftCoordinator.of(map, Membership.options(timeouts));
    ServiceRegistry registry = coordinator.registry();

    transport = certificates.transport("rpc");
    origin =
        RpcClient.builder()
            .transport(transport)
            .name("origin")
            .source(registry.source(Instance.RPC))
            .interceptor(telemetry.rpc())
            .timeout(timeouts.total())
            .build();
    Edge edge = new Edge(origin.service(Origin.class));
    telemetry.bind(edge, new RpcMetrics(origin));
    images =
        Servers.create(config -> {
          Servers.drainOnStop(config, timeouts.total());
          config.routes.get("/metrics", http -> http.result(telemetry.scrape()));
          config.routes.head("/images/*", edge::serve);
          config.routes.get(
              "/images/*", http -> telemetry.inSpan("GET /images", http, () -> edge.serve(http)));
        });
    certificates.start(images, host, port + 1);
    purges =
        RpcServer.builder()
            .transport(transport)
            .listenAddress(new InetSocketAddress(host, port + 2))
            .service(
                Notice.Receiver.class,
                notice -> {
                  edge.onNotice(notice);
                  return CompletableFuture.completedFuture(true);
                })
            .build();
    registry.register(EDGE, Endpoint.of(settings.text("NODE"), host, port + 2));

    proxy = ReverseProxy.start(routes, Map.of("registry", registry.source(Instance.WEB)));
  }

  @Override
  public void close() {
    proxy.close();
    Servers.stop(images);
    purges.close();
    origin.close();
    transport.close();
    Membership.briefly(timeouts, coordinator::close);
    map.close();
    telemetry.close();
  }
}
