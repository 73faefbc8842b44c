package io.ashlar.loadbalancer.proxy.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.RingSvg;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.relay.ProxyContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Serves the admin page, {@code /metrics}, {@code /health} and {@code /ready} in threads of its
 * own, so that it does not disturb requests. A read-only server has only the last three.
 *
 * <p>A change needs the bearer token, or a client on the loopback interface. To prevent cross-site
 * request forgery and DNS rebinding, a request without the token must have a header that browsers
 * send only to the same origin, and its host must be an IP address or {@code localhost}. It must
 * not have passed through a proxy, because a local proxy would connect from the loopback interface
 * for any client.
 */
public final class AdminServer implements AutoCloseable {
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final String PAGE_HEADER = "X-Ashlar-Page";
  private static final Pattern IP_OR_LOCALHOST =
      Pattern.compile("(localhost|[0-9.]+|\\[[0-9A-Fa-f:.]+])(:[0-9]+)?");

  private static final Set<String> READ_ONLY_PATHS = Set.of("/metrics", "/health", "/ready");
  private static final Set<String> MUTATING_PATHS = Set.of("/policy", "/drain", "/undrain");
  private static final int MAX_THREADS = 256;

  private final ProxyContext context;
  private final MetricsPage metrics;
  private final boolean isReadOnly;
  private final HttpServer server;

  /** A client that does not complete its request occupies a thread, and must not block others. */
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          MAX_THREADS,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          new DefaultThreadFactory("ashlar-proxy-admin", true));

  private record Response(int status, String type, String text) {}

  public AdminServer(
      InetSocketAddress address, ProxyContext context, MetricsPage metrics, boolean isReadOnly)
      throws IOException {
    this.context = context;
    this.metrics = metrics;
    this.isReadOnly = isReadOnly;
    try {
      this.server = HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new IOException(
          "cannot listen on "
              + address
              + " (option "
              + (isReadOnly ? "metrics" : "admin")
              + "): "
              + e,
          e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  public InetSocketAddress address() {
    return server.getAddress();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Response response = response(exchange);
      byte[] body = response.text.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", response.type);
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      exchange.getResponseHeaders().set("X-Frame-Options", "DENY");
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(response.status, -1);
      } else {
        exchange.sendResponseHeaders(response.status, body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  private Response response(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    if (isReadOnly && !READ_ONLY_PATHS.contains(path)) {
      return new Response(404, TEXT, "not found\n");
    }
    if (exchange.getRequestMethod().equals("POST") && MUTATING_PATHS.contains(path)) {
      return mayChange(exchange)
          ? change(path, exchange)
          : new Response(
              403,
              TEXT,
              "changes need the adminToken, or the loopback interface and the header "
                  + PAGE_HEADER
                  + "\n");
    }
    if (!exchange.getRequestMethod().equals("GET") && !exchange.getRequestMethod().equals("HEAD")) {
      return new Response(405, TEXT, "only GET\n");
    }
    return switch (path) {
      case "/" -> new Response(200, "text/html; charset=utf-8", page());
      case "/status" -> new Response(200, "application/json", new StatusReport(context).toJson());
      case "/metrics" -> {
        String type =
            MetricsPage.contentType(
                String.valueOf(exchange.getRequestHeaders().getFirst("Accept")));
        yield new Response(200, type, metrics.render(type));
      }
      case "/health" -> new Response(200, TEXT, "ok\n");
      case "/ready" ->
          isReady(parameter(exchange, "cluster"))
              ? new Response(200, TEXT, "ready\n")
              : new Response(503, TEXT, "no\n");
      case "/explain" -> explain(parameter(exchange, "cluster"), parameter(exchange, "key"));
      case "/ring" -> ring(parameter(exchange, "cluster"));
      default -> new Response(404, TEXT, "not found\n");
    };
  }

  private static String page() throws IOException {
    try (InputStream page = AdminServer.class.getResourceAsStream("admin.html")) {
      if (page == null) {
        throw new IOException("admin.html is missing");
      }
      return new String(page.readAllBytes(), UTF_8);
    }
  }

  /**
   * Returns whether the named cluster has a healthy server. If the name is empty, any cluster
   * suffices, because otherwise one broken site would take all others offline.
   */
  private boolean isReady(String clusterName) {
    Collection<Cluster> clusters = context.router().clusters().values();
    return !context.isDraining()
        && ((clusters.isEmpty() && clusterName.isEmpty())
            || clusters.stream()
                .anyMatch(cluster ->
                    (clusterName.isEmpty() || cluster.name().equals(clusterName))
                        && cluster.hasHealthyServer()));
  }

  private boolean mayChange(HttpExchange exchange) {
    Headers headers = exchange.getRequestHeaders();
    String token = context.settings().adminToken();
    String authorization = String.valueOf(headers.getFirst("Authorization"));
    if (token != null
        && MessageDigest.isEqual(
            authorization.getBytes(UTF_8), ("Bearer " + token).getBytes(UTF_8))) {
      return true;
    }
    return exchange.getRemoteAddress().getAddress().isLoopbackAddress()
        && !headers.containsKey("Via")
        && !headers.containsKey("X-Forwarded-For")
        && headers.containsKey(PAGE_HEADER)
        && IP_OR_LOCALHOST.matcher(String.valueOf(headers.getFirst("Host"))).matches();
  }

  /**
   * Sets a policy, or drains or undrains a server. The change lasts until the proxy stops, or until
   * a reload changes the same setting.
   */
  private Response change(String path, HttpExchange exchange) {
    Cluster cluster = context.router().clusters().get(parameter(exchange, "cluster"));
    if (cluster == null) {
      return new Response(404, TEXT, "no such cluster\n");
    }
    LoadBalancer balancer = cluster.balancer();
    try {
      if (path.equals("/policy")) {
        balancer.setPolicy(Policies.named(parameter(exchange, "name")));
        return new Response(200, TEXT, balancer.policy() + "\n");
      }
      // A host name selects every address that it resolves to. Their ids are "name/address".
      String serverName = parameter(exchange, "server");
      List<String> ids =
          balancer.snapshot().members().stream()
              .map(member -> member.endpoint().id())
              .filter(id -> id.equals(serverName) || id.startsWith(serverName + "/"))
              .toList();
      ids.forEach(path.equals("/drain") ? balancer::drain : balancer::undrain);
      return ids.isEmpty()
          ? new Response(404, TEXT, "no such server\n")
          : new Response(200, TEXT, String.join("\n", ids) + "\n");
    } catch (IllegalArgumentException | IllegalStateException e) {
      return new Response(400, TEXT, e.getMessage() + "\n");
    }
  }

  private Response explain(String cluster, String key) {
    Cluster found = context.router().clusters().get(cluster);
    if (found == null) {
      return new Response(404, TEXT, "no such cluster\n");
    }
    LoadBalancer balancer = found.balancer();
    try {
      return new Response(200, TEXT, balancer.explain(balancer.hash(key)).toString());
    } catch (NoEndpointException e) {
      return new Response(200, TEXT, e.getMessage() + "\n");
    }
  }

  private Response ring(String cluster) {
    Cluster found = context.router().clusters().get(cluster);
    if (found == null) {
      return new Response(404, TEXT, "no such cluster\n");
    }
    List<KeyOwner<Member>> owners =
        Cluster.inRotation(found.balancer().snapshot()).stream()
            .map(m -> new KeyOwner<>(m.endpoint().id(), m.endpoint().weight(), m))
            .toList();
    if (owners.isEmpty()) {
      return new Response(404, TEXT, "no server is in rotation\n");
    }
    String svg = RingSvg.render("Keys of " + cluster, HashRing.of(owners, HashRing.DEFAULT_POINTS));
    return new Response(200, "image/svg+xml", svg);
  }

  private static String parameter(HttpExchange exchange, String name) {
    String query = exchange.getRequestURI().getRawQuery();
    for (String pair : query == null ? new String[0] : query.split("&", -1)) {
      if (pair.startsWith(name + "=")) {
        return URLDecoder.decode(pair.substring(name.length() + 1), UTF_8);
      }
    }
    return "";
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
