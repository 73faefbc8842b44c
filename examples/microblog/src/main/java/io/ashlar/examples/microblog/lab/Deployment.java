package io.ashlar.examples.microblog.lab;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.State;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.node.Firewall;
import io.ashlar.examples.microblog.node.Gateway;
import io.ashlar.examples.microblog.node.Instance;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.kv.KvClient;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.rpc.RpcClient;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * All processes on this machine. The gateway runs in the current process. An operation and a fault
 * may change different processes concurrently.
 */
final class Deployment implements AutoCloseable {
  /**
   * The number of ports: one for the control room, four for the gateway, and three for each
   * instance.
   */
  static final int PORTS = 20;

  static final String KAFKA = "kafka";
  static final String SPARE_DATABASE = "db3";

  /** The number of instances that bootstrap the Raft group. */
  static final int FOUNDERS = 3;

  static final int MAX_INSTANCES = 5;

  final Launcher launcher;
  final KvClient store;
  final RaftClient group;
  final Timeouts timeouts;

  private final boolean keepsData;
  private final int port;
  private final Map<String, PostgresServer> databases = new ConcurrentSkipListMap<>();
  private final KafkaServer kafka;
  private final Settings settings;
  private final List<String> instances = new CopyOnWriteArrayList<>();
  private final Map<String, RpcClient> clients = new ConcurrentHashMap<>();
  private final Map<String, Operations> operations = new ConcurrentHashMap<>();
  private final Gateway gateway;
  private volatile Shards shards;

  Deployment(Launcher launcher, Settings given, Consumer<String> progress) throws IOException {
    this.launcher = launcher;
    port = given.freePorts(8200, PORTS);
    // A wrong setting should fail before the servers start.
    timeouts = new Timeouts(given.timeout());
    Instance.parseThreshold(given.text("PULL_THRESHOLD", "0"));
    PostgresServer.missing()
        .ifPresent(reason -> {
          throw new IllegalStateException(reason);
        });

    progress.accept("Starting Kafka and two PostgreSQL servers.");
    keepsData = !given.text("DIRECTORY", "").isEmpty();
    Path home = launcher.directory();
    CompletableFuture<KafkaServer> broker =
        CompletableFuture.supplyAsync(
            () -> keepsData ? KafkaServer.startIn(home.resolve(KAFKA)) : KafkaServer.start());
    List.of("db1", "db2").forEach(this::startDatabase);
    if (Files.exists(home.resolve(SPARE_DATABASE))) {
      startDatabase(SPARE_DATABASE);
    }
    kafka = broker.join();
    launcher.adopt(
        KAFKA, URI.create("//" + kafka.bootstrapServers()).getPort(), kafka::kill, kafka::restart);
    settings =
        given
            .with("KAFKA", kafka.bootstrapServers())
            .with("FOUNDERS", "n1,n2,n3")
            .with("FAULTS", "on");

    for (int n = 1; n <= FOUNDERS || Files.exists(home.resolve("n" + n)); n++) {
      instances.add("n" + n);
    }
    progress.accept("Starting the instances " + instances + ".");
    instances.forEach(this::start);
    launcher.awaitReady(instances().subList(0, FOUNDERS));
    Cluster cluster = Cluster.ofClient(settings().text("MEMBERS"));
    store = KvClient.builder(cluster).timeout(timeouts.read()).build();
    group = RaftClient.connect(cluster);
    shards = new Shards(settings());
    gateway = new Gateway(settings().with("NODE", "gateway").with("PORT", port + 1));
  }

  private void startDatabase(String name) {
    // Moves need logical replication, and migrations use two-phase commit.
    String[] options = {"shared_buffers=48MB", "wal_level=logical", "max_prepared_transactions=4"};
    PostgresServer server =
        keepsData
            ? PostgresServer.startIn(launcher.directory().resolve(name), options)
            : PostgresServer.start(options);
    launcher.adopt(name, server.port(), server::kill, server::restart);
    databases.put(name, server);
  }

  /** Starts an empty database, which each instance learns of at its next start. */
  void addSpareDatabase() {
    startDatabase(SPARE_DATABASE);
    shards.close();
    shards = new Shards(settings());
  }

  private void start(String name) {
    launcher.start(name, Instance.class, settings().with("PORT", portOf(name)));
    RpcClient client =
        clients.computeIfAbsent(
            name,
            absent ->
                RpcClient.builder()
                    .name(name)
                    .address("127.0.0.1", portOf(name) + 1)
                    .timeout(settings.timeout())
                    .failFast()
                    .build());
    operations.put(name, client.service(Operations.class));
  }

  /** Returns the settings that all processes share. */
  Settings settings() {
    return settings
        .with("MEMBERS", instances.stream().map(this::memberOf).collect(Collectors.joining(",")))
        .with(
            "DATABASES", databases().stream().map(this::jdbcUrl).collect(Collectors.joining(" ")));
  }

  List<String> databases() {
    return List.copyOf(databases.keySet());
  }

  String jdbcUrl(String database) {
    return requireNonNull(databases.get(database)).jdbcUrl();
  }

  Shards shards() {
    return shards;
  }

  int controlPort() {
    return port;
  }

  URI site() {
    return URI.create("http://localhost:" + (port + 1));
  }

  /** Returns the port for HTTP. The next two are for rpc and for the peers. */
  private int portOf(String instance) {
    return port + 2 + 3 * Integer.parseInt(instance.substring(1));
  }

  String memberOf(String instance) {
    return instance + "=127.0.0.1:" + (portOf(instance) + 2);
  }

  List<String> instances() {
    return List.copyOf(instances);
  }

  /** Returns the status of an instance, unless it does not respond within a short time. */
  Optional<Operations.Status> statusOf(String instance) {
    return ask(instance, Operations::status);
  }

  <T> Optional<T> ask(String instance, Function<Operations, T> question) {
    try {
      return Optional.ofNullable(operations.get(instance))
          .map(remote -> Deadline.after(timeouts.step()).call(() -> question.apply(remote)));
    } catch (ResilienceException e) {
      return Optional.empty();
    }
  }

  /** Waits until an instance reports itself as the Raft leader, and returns its name. */
  String leader() {
    AtomicReference<String> leader = new AtomicReference<>("");
    Waits.until(
        "an instance leads",
        () -> {
          instances.stream()
              .filter(
                  name -> statusOf(name).filter(status -> status.leader().equals(name)).isPresent())
              .findFirst()
              .ifPresent(leader::set);
          return !"".equals(leader.get());
        });
    return requireNonNull(leader.get());
  }

  Operations operationsOfLeader() {
    launcher.requireMajority(instances());
    return requireNonNull(operations.get(leader()));
  }

  /** Throws if a process is down without which some posts cannot be written or delivered. */
  void requireService() {
    launcher.requireAlive(databases());
    launcher.requireAlive(List.of(KAFKA));
    launcher.requireMajority(instances());
  }

  /** Waits until the system can survive the next fault. */
  void awaitSettled() {
    Waits.until(
        "all instances vote and serve their partitions",
        () -> {
          Waits.sleep(Duration.ofMillis(200));
          return instances.stream()
              .allMatch(name ->
                  launcher.probe(name) == State.UP
                      && statusOf(name)
                          .filter(status -> status.isSettled() && !status.leader().isEmpty())
                          .isPresent());
        });
  }

  /**
   * Starts a process that is down, and waits for it. An instance gets the current configuration.
   */
  void restart(String process) {
    if (instances.contains(process)) {
      start(process);
      launcher.awaitReady(List.of(process));
    } else {
      launcher.restart(process);
    }
  }

  void cut(String one, String other) {
    rulesOf(one).block(Set.of(portOf(other) + 1, portOf(other) + 2));
    rulesOf(other).block(Set.of(portOf(one) + 1, portOf(one) + 2));
  }

  void unblock(String instance) {
    Waits.retry(instance + " has its links back", () -> rulesOf(instance).block(Set.of()));
  }

  private Firewall.Rules rulesOf(String instance) {
    return requireNonNull(clients.get(instance)).service(Firewall.Rules.class);
  }

  /** Starts an instance that is not a member yet, and returns its name. */
  String addInstance() {
    String name = "n" + (instances.size() + 1);
    instances.add(name);
    start(name);
    // On a busy machine, the start alone can exceed the time limit of a membership change.
    Waits.untilListening(name, portOf(name) + 2);
    return name;
  }

  /** Deletes an instance that is no longer a member. */
  void removeInstance(String name) {
    instances.remove(name);
    launcher.remove(name);
  }

  @Override
  public void close() {
    gateway.close();
    store.close();
    group.close();
    shards.close();
    clients.values().forEach(RpcClient::close);
    launcher.close();
    kafka.close();
    databases.values().forEach(PostgresServer::close);
  }
}
