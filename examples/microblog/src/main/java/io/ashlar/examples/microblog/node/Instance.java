package io.ashlar.examples.microblog.node;

import static java.util.Objects.requireNonNull;

import io.ashlar.coordination.ConfigKey;
import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.CoordinationMetrics;
import io.ashlar.coordination.IdGenerator;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.Registration;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.feed.FanOut;
import io.ashlar.examples.microblog.feed.Feeds;
import io.ashlar.examples.microblog.feed.PulledAuthors;
import io.ashlar.examples.microblog.feed.Timelines;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.image.Origin;
import io.ashlar.examples.microblog.platform.Broadcast;
import io.ashlar.examples.microblog.platform.Certificates;
import io.ashlar.examples.microblog.platform.Events;
import io.ashlar.examples.microblog.platform.Mirror;
import io.ashlar.examples.microblog.platform.Notice;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Startup;
import io.ashlar.examples.microblog.platform.Telemetry;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.examples.microblog.social.Accounts;
import io.ashlar.examples.microblog.social.Comments;
import io.ashlar.examples.microblog.social.Graph;
import io.ashlar.examples.microblog.social.Posts;
import io.ashlar.examples.microblog.social.Sessions;
import io.ashlar.examples.microblog.social.Trends;
import io.ashlar.examples.microblog.web.Services;
import io.ashlar.examples.microblog.web.Site;
import io.ashlar.kv.KvMetrics;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.messaging.Bus;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.kafka.KafkaBusBuilder;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.raft.RaftMetrics;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.metrics.ResilienceMetrics;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.RpcServerBuilder;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One of the identical application processes. It serves HTTP, consumes events, holds replicas of
 * the store, and is a member of the Raft group. This class only puts the parts together.
 */
public final class Instance implements Node {
  static final String WEB = "web";
  static final String RPC = "rpc";

  /** The values of {@code FAULTS}. */
  private enum Switch {
    OFF,
    ON
  }

  /** Closed in reverse order. */
  private final Deque<Runnable> closers = new ArrayDeque<>();

  private final String name;
  private final Timeouts timeouts;
  private final Telemetry telemetry;
  private final Membership membership;
  private final Shards shards;
  private final Events events;
  private final Transport rpcTransport;
  private final Broadcast instances;
  private final Broadcast edges;
  private final ConfigKey<Integer> pullThreshold;
  private final ConfigStore config;
  private final Timelines timelines;
  private final Services services;

  /** Waits for the databases, the broker and the other instances, and starts to serve. */
  public Instance(Settings settings) throws IOException {
    this(settings, null);
  }

  /** Starts an instance on the bus of a test, or on Kafka if that is null. */
  public Instance(Settings settings, @Nullable Bus given) throws IOException {
    name = settings.text("NODE");
    timeouts = new Timeouts(settings.timeout());
    Cluster cluster =
        Cluster.of(name, settings.text("MEMBERS"))
            .withBootstrap()
            .withDirectory(settings.directory());
    String host = requireNonNull(cluster.members().get(name)).getHostString();
    int port = settings.number("PORT", 8080, 65_534);
    boolean allowsFaults = settings.choice("FAULTS", Switch.OFF) == Switch.ON;
    pullThreshold =
        ConfigKey.ofInt("pull-threshold", parseThreshold(settings.text("PULL_THRESHOLD", "5000")));
    Bus bus = given != null ? given : openKafka(settings);

    telemetry = new Telemetry(settings);
    closers.push(telemetry::close);
    Startup.awaitOwnName(host);
    shards = new Shards(settings);
    closers.push(shards::close);
    Firewall firewall = new Firewall();
    membership = new Membership(cluster, settings, firewall);
    closers.push(membership::close);
    config =
        Startup.await(
            "the Raft group",
            () -> membership.coordinator.config("microblog", ConfigOptions.of(pullThreshold)));
    Certificates certificates = new Certificates(settings);
    rpcTransport = firewall.guard(certificates.transport("rpc"));
    closers.push(rpcTransport::close);
    instances = broadcastTo(RPC);
    edges = broadcastTo(Gateway.EDGE);
    events = new Events(shards, bus, telemetry);
    timelines = new Timelines(membership.store, timeouts, () -> Posts.newestId(shards));
    services = createServices();
    closers.push(events::close);
    events.consume(new Consumers(services, instances, edges));
    bindMeters();

    RpcServerBuilder rpc =
        RpcServer.builder()
            .name(name)
            .transport(rpcTransport)
            .listenAddress(new InetSocketAddress(host, port + 1))
            .interceptor(telemetry.rpc())
            .service(Notice.Receiver.class, instances)
            .service(Origin.class, services.images())
            .service(Operations.class, new Operator());
    RpcServer server =
        (allowsFaults ? rpc.service(Firewall.Rules.class, firewall::block) : rpc).build();
    closers.push(server::close);
    telemetry.bind(new RpcMetrics(server));
    register(RPC, host, port + 1);

    Site site = new Site(services, instances, telemetry, timeouts, membership.probes());
    closers.push(site::close);
    site.start(certificates, host, port);
    register(WEB, host, port);
    membership.raft.leadership().lead(new PeriodicJobs(services, shards, events));
  }

  /** {@return a number of followers; {@code infinity} means that all posts are pushed} */
  public static int parseThreshold(String text) {
    if (!text.matches("[0-9]{1,9}|infinity")) {
      throw new IllegalArgumentException(
          "the pull threshold " + text + " must be 0, a number of followers, or infinity");
    }
    return text.equals("infinity") ? Integer.MAX_VALUE : Integer.parseInt(text);
  }

  private static Bus openKafka(Settings settings) throws IOException {
    Timeouts timeouts = new Timeouts(settings.timeout());
    KafkaBusBuilder kafka =
        KafkaBus.builder(settings.text("KAFKA"))
            // A dead consumer keeps its partitions this long. Brokers accept no less than 6 s.
            .property("session.timeout.ms", (int) Math.max(6_000, timeouts.lease().toMillis()))
            .property("heartbeat.interval.ms", 2_000)
            // A restarted broker can miss that a member has left while it was down. The group then
            // stands still until its rebalance times out, which takes five minutes by default.
            .property("max.poll.interval.ms", (int) timeouts.delivery().dividedBy(3).toMillis())
            // A fetch returns as soon as there is a message, so a long wait only saves requests
            // while idle.
            .property("fetch.max.wait.ms", 2_000);
    Properties given = new Properties();
    given.load(new StringReader(settings.text("KAFKA_PROPERTIES", "")));
    given.forEach((key, value) -> kafka.property(key.toString(), value));
    return kafka.build();
  }

  private Broadcast broadcastTo(String service) {
    Broadcast broadcast =
        new Broadcast(
            name,
            membership.coordinator.registry().source(service),
            endpoint ->
                RpcClient.builder()
                    .name(endpoint.id())
                    .source(EndpointSource.fixed(endpoint))
                    .transport(rpcTransport)
                    .interceptor(telemetry.rpc())
                    .timeout(timeouts.step())
                    .failFast()
                    .build());
    closers.push(broadcast::close);
    return broadcast;
  }

  private Services createServices() {
    IdGenerator ids =
        Startup.await(
            "a worker number", () -> membership.coordinator.ids("posts", IdOptions.ofDefaults()));
    Sessions sessions = new Sessions(membership.store, instances::send);
    instances.listen(sessions::onNotice);
    Graph graph = new Graph(shards, events, instances);
    Posts posts = new Posts(shards, events, instances, ids::next);
    PulledAuthors pulled = new PulledAuthors(mirror("pulled/"), instances::applyLocally);
    return new Services(
        new Accounts(shards, timeouts),
        sessions,
        graph,
        posts,
        new Comments(shards, instances, ids::next),
        new Trends(posts, mirror("trends/")),
        new Feeds(timelines, pulled, posts),
        new FanOut(graph, posts, timelines, pulled, () -> config.get(pullThreshold), instances),
        new Images(membership.store, posts::shows, timeouts));
  }

  private Mirror mirror(String prefix) {
    Mirror mirror = new Mirror(membership.map, "microblog/" + prefix);
    closers.push(mirror::close);
    return mirror;
  }

  private void bindMeters() {
    ResilienceMetrics guards = new ResilienceMetrics();
    breakers().forEach(guards::breaker);
    telemetry.bind(guards, shards, services.sessions(), services.graph(), services.posts());
    telemetry.bind(
        new RaftMetrics(membership.raft),
        new KvMetrics(membership.store),
        new CoordinationMetrics(membership.coordinator));
  }

  private List<CircuitBreaker> breakers() {
    return Stream.concat(shards.breakers().stream(), Stream.of(timelines.breaker())).toList();
  }

  private void register(String service, String host, int port) {
    Registration entry =
        membership.coordinator.registry().register(service, Endpoint.of(name, host, port));
    closers.push(() -> Membership.briefly(timeouts, entry::close));
  }

  /** {@return the parts behind the site} */
  public Services services() {
    return services;
  }

  @Override
  public void close() {
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }

  private final class Operator implements Operations {
    @Override
    public Status status() {
      return membership.status(breakers(), config.get(pullThreshold));
    }

    @Override
    public Events.Lag lag(String shard) {
      return events.lag(shard);
    }

    @Override
    public void setPullThreshold(int followers) {
      config.update(values -> values.with(pullThreshold, followers));
    }

    @Override
    public void purgeImages() {
      edges.send(Notice.EVERYTHING);
    }
  }
}
