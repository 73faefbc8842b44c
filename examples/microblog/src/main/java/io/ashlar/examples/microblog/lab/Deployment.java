package io.ashlar.examples.microblog.lab;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.node.Firewall;
import io.ashlar.examples.microblog.node.Gateway;
import io.ashlar.examples.microblog.node.Instance;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Events;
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
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All processes on this machine. The gateway runs in this one. One thread at a time changes it. */
final class Deployment implements AutoCloseable {
  /** The control room, four for the gateway, and three for each instance. */
  static final int PORTS = 20;

  static final String KAFKA = "kafka";
  static final List<String> DATABASES = List.of("db1", "db2");

  private static final int FOUNDERS = 3;
  private static final int MAX_INSTANCES = 5;

  private final Launcher launcher;
  private final int port;
  private final Map<String, PostgresServer> databases = new LinkedHashMap<>();
  private final KafkaServer kafka;
  private final Settings settings;
  private final List<String> instances = new CopyOnWriteArrayList<>();
  private final Map<String, RpcClient> clients = new ConcurrentHashMap<>();
  private final Map<String, Operations> operations = new ConcurrentHashMap<>();
  private final Gateway gateway;

  Deployment(Launcher launcher, Settings given, Consumer<String> progress) throws IOException {
    this.launcher = launcher;
    port = given.freePorts(8200, PORTS);
    // A wrong setting should fail before the servers start.
    Object unused =
        List.of(
            new Timeouts(given.timeout()),
            Instance.parseThreshold(given.text("PULL_THRESHOLD", "0")));

    progress.accept("Starting Kafka and two PostgreSQL servers.");
    boolean keepsData = !given.text("DIRECTORY", "").isEmpty();
    Path home = launcher.directory();
    CompletableFuture<KafkaServer> broker =
        CompletableFuture.supplyAsync(
            () -> keepsData ? KafkaServer.startIn(home.resolve(KAFKA)) : KafkaServer.start());
    for (String name : DATABASES) {
      String memory = "shared_buffers=48MB";
      databases.put(
          name,
          keepsData
              ? PostgresServer.startIn(home.resolve(name), memory)
              : PostgresServer.start(memory));
    }
    kafka = broker.join();
    settings =
        given
            .with(
                "DATABASES",
                databases.values().stream()
                    .map(PostgresServer::jdbcUrl)
                    .collect(Collectors.joining(" ")))
            .with("KAFKA", kafka.bootstrapServers())
            .with("FOUNDERS", "n1,n2,n3")
            .with("FAULTS", "on");

    for (int n = 1; n <= FOUNDERS || Files.exists(home.resolve("n" + n)); n++) {
      instances.add("n" + n);
    }
    progress.accept("Starting the instances " + instances + ".");
    instances.forEach(this::start);
    launcher.awaitReady();
    gateway = new Gateway(settings().with("NODE", "gateway").with("PORT", port + 1));
  }

  private void start(String name) {
    launcher.start(name, Instance.class, settings().with("PORT", portOf(name)));
    RpcClient client =
        RpcClient.builder()
            .name(name)
            .address("127.0.0.1", portOf(name) + 1)
            .timeout(settings.timeout())
            .failFast()
            .build();
    clients.put(name, client);
    operations.put(name, client.service(Operations.class));
  }

  /** Returns the settings that all processes share. */
  Settings settings() {
    return settings.with(
        "MEMBERS", instances.stream().map(this::memberOf).collect(Collectors.joining(",")));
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

  private String memberOf(String instance) {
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
          .map(remote ->
              Deadline.after(new Timeouts(settings.timeout()).step())
                  .call(() -> question.apply(remote)));
    } catch (ResilienceException e) {
      return Optional.empty();
    }
  }

  /** Waits for an instance that leads by its own account. */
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
    return requireNonNull(operations.get(leader()));
  }

  /** Waits until the system can survive the next fault. */
  void awaitSettled() {
    Waits.until(
        "all instances vote and serve their partitions",
        () -> {
          Waits.sleep(Duration.ofMillis(200));
          return instances.stream()
              .allMatch(name ->
                  statusOf(name)
                      .filter(status -> status.isSettled() && !status.leader().isEmpty())
                      .isPresent());
        });
  }

  /**
   * Waits until the events that an outage has held up are handled. Consumers need some seconds to
   * reconnect, and a further fault within those would prolong the same outage.
   */
  void awaitDelivery() {
    String instance = leader();
    for (String shard : DATABASES) {
      Waits.until(
          "the events of " + shard + " are handled",
          () -> {
            Waits.sleep(Duration.ofMillis(200));
            return ask(instance, remote -> remote.lag(shard))
                .filter(new Events.Lag(shard, 0, 0, 0)::equals)
                .isPresent();
          });
    }
  }

  boolean isAlive(String instance) {
    return launcher.isAlive(instance);
  }

  void kill(String process) {
    if (process.equals(KAFKA)) {
      kafka.kill();
    } else if (databases.containsKey(process)) {
      databases.get(process).kill();
    } else {
      launcher.kill(process);
    }
  }

  void restart(String process) {
    if (process.equals(KAFKA)) {
      kafka.restart();
    } else if (databases.containsKey(process)) {
      databases.get(process).restart();
    } else {
      launcher.restart(process);
    }
  }

  void suspend(String instance) {
    launcher.suspend(instance);
  }

  void resume(String instance) {
    launcher.resume(instance);
  }

  /** Deletes the directory of an instance that is down. */
  void wipe(String instance) throws IOException {
    try (Stream<Path> files = Files.walk(launcher.directory().resolve(instance))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  void cut(String one, String other) {
    rulesOf(one).block(Set.of(portOf(other) + 1, portOf(other) + 2));
    rulesOf(other).block(Set.of(portOf(one) + 1, portOf(one) + 2));
  }

  void unblock(String instance) {
    rulesOf(instance).block(Set.of());
  }

  private Firewall.Rules rulesOf(String instance) {
    return requireNonNull(clients.get(instance)).service(Firewall.Rules.class);
  }

  /** Returns the name that the next instance gets, or throws if there is no port for it. */
  String nextInstance() {
    if (instances.size() == MAX_INSTANCES) {
      throw new IllegalStateException("this machine runs at most " + MAX_INSTANCES + " instances");
    }
    return "n" + (instances.size() + 1);
  }

  /** Starts an instance, and waits until it votes and its partitions have moved. */
  void add(String name) {
    Cluster cluster = Cluster.ofClient(settings().text("MEMBERS"));
    instances.add(name);
    start(name);
    // On a busy machine, the start alone can exceed the time limit of the changes.
    Waits.until(name + " listens for its peers", () -> accepts(portOf(name) + 2));
    try (RaftClient group = RaftClient.connect(cluster);
        KvClient store = KvClient.connect(cluster)) {
      group.add(memberOf(name));
      Waits.until(name + " has joined the store", () -> tryToJoin(store, name));
    }
    launcher.awaitReady();
  }

  /** A call that has timed out may have taken effect, so the members are read first. */
  private boolean tryToJoin(KvClient store, String name) {
    try {
      if (store.status().nodes().stream().noneMatch(node -> node.name().equals(name))) {
        store.join(memberOf(name));
      }
      return true;
    } catch (ResilienceException busy) {
      return false;
    }
  }

  private static boolean accepts(int port) {
    try {
      new Socket(InetAddress.getLoopbackAddress(), port).close();
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Override
  public void close() {
    gateway.close();
    clients.values().forEach(RpcClient::close);
    launcher.close();
    kafka.close();
    databases.values().forEach(PostgresServer::close);
  }
}
