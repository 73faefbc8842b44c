package io.ashlar.examples.shop.launch;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.ashlar.examples.shop.standin.StandIns;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/** The processes of one shop, whose data lies in one directory. Not thread-safe. */
public final class Deployment implements AutoCloseable {
  static final List<String> PARTS =
      List.of("accounts", "catalog", "notifications", "orders", "payments");
  static final String SOCKET_TIMEOUT = "&socketTimeout=60";

  private static final String DATABASE = "spring.datasource.url";
  private static final String REDIS = "spring.data.redis.url";
  private static final String KAFKA = "ashlar.messaging.kafka.bootstrap-servers";

  /** A process that the console can kill and start. */
  private record Member(Runnable kill, Runnable restart, BooleanSupplier isRunning) {}

  private final Path data;
  private final int port;
  private final Map<String, String> chosen;
  private final Consumer<String> progress;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final Map<String, Member> members = new TreeMap<>();
  private final Map<String, String> common = new LinkedHashMap<>();
  private final Map<String, String> databases = new HashMap<>();
  private final Map<String, Integer> rpcPorts = new HashMap<>();
  private final Map<String, URI> metrics = new TreeMap<>();
  private final List<Service> jvms = new ArrayList<>();
  private @Nullable StandIns standIns;
  private @Nullable OrdersDatabase orders;
  private URI url;

  /**
   * Creates a deployment without processes.
   *
   * @param port of the shop, or 0 for any
   * @param chosen properties of Spring, which override those of the launcher
   */
  public Deployment(Path data, int port, Map<String, String> chosen, Consumer<String> progress) {
    this.data = data.toAbsolutePath().normalize();
    this.port = port == 0 ? FreePorts.next() : port;
    this.chosen = Map.copyOf(chosen);
    this.progress = progress;
    url = URI.create("http://localhost:" + this.port);
  }

  /** Starts all parts in one process. */
  public void startOne() throws IOException {
    prepare();
    String database = chosen.get(DATABASE);
    if (database == null) {
      database = startPostgres().jdbcUrl() + SOCKET_TIMEOUT;
    }
    for (String part : PARTS) {
      databases.put(part, database);
    }
    progress.accept("starting the shop");
    spring("shop", "all", port, Map.of(DATABASE, database)).awaitReady();
  }

  /** Starts each part as a service with a database of its own. */
  public void startSplit() throws IOException {
    if (chosen.containsKey(DATABASE)) {
      throw new IllegalStateException(
          "each service needs a database of its own: omit --" + DATABASE);
    }
    url = URI.create("https://localhost:" + port);
    prepare();
    int registryPort = FreePorts.next();
    String registry = "registry=127.0.0.1:" + registryPort;
    // The services register again, so the registry needs no data of an earlier run.
    FileSystemUtils.deleteRecursively(data.resolve("registry"));
    List<Service> services = new ArrayList<>();
    services.add(
        add(
            "registry",
            Service.plain(
                "registry",
                Registry.class,
                registryPort,
                logs(),
                registry,
                data.resolve("registry").toString())));
    services.add(proxy(registry));
    common.put("ashlar.coordination.raft.members", registry);
    startDatabases();
    if (!chosen.containsKey(KAFKA)) {
      progress.accept("starting Kafka");
      KafkaServer kafka = own(KafkaServer.startIn(data.resolve("kafka")));
      addServer(
          "kafka",
          URI.create("//" + kafka.bootstrapServers()).getPort(),
          kafka::kill,
          kafka::restart);
      common.put(KAFKA, kafka.bootstrapServers());
    }
    // A killed consumer keeps its partitions for this time.
    common.put("ashlar.messaging.kafka.properties.session.timeout.ms", "10000");

    progress.accept("starting six services");
    int accountsPort = FreePorts.next();
    common.put("shop.accounts.url", "http://127.0.0.1:" + accountsPort);
    services.add(service("accounts", accountsPort));
    for (String name : List.of("catalog", "payments", "notifications", "orders-1", "orders-2")) {
      services.add(service(name, FreePorts.next()));
    }
    services.forEach(Service::awaitReady);
    HttpClient client = client();
    for (String path : List.of("/login", "/", "/orders", "/preferences", "/webhooks/payments")) {
      Service.await("the route " + path, () -> Service.responds(client, url.resolve(path)));
    }
  }

  private Service proxy(String registry) {
    int metricsPort = FreePorts.next();
    metrics.put("proxy", URI.create("http://127.0.0.1:" + metricsPort + "/metrics"));
    boolean isTraced = chosen.getOrDefault("spring.profiles.include", "").contains("observe");
    String sampling =
        isTraced ? chosen.getOrDefault("management.tracing.sampling.probability", "0.1") : "none";
    boolean isLogged = !"false".equals(chosen.get("server.tomcat.accesslog.enabled"));
    String accessLog = isLogged ? logs().resolve("requests-proxy.log").toString() : "none";
    return add(
        "proxy",
        Service.plain(
            "proxy",
            Gateway.class,
            port,
            logs(),
            registry,
            "" + port,
            data.toString(),
            "" + metricsPort,
            sampling,
            accessLog));
  }

  private void prepare() throws IOException {
    Files.createDirectories(logs());
    if (own(FileChannel.open(
                data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE))
            .tryLock()
        == null) {
      throw new IllegalStateException("another shop uses " + data + ": stop it, or set --data");
    }
    if (Service.isListening(port)) {
      throw new IllegalStateException("port " + port + " is in use: set another with --port");
    }
    if (url.getScheme().equals("https")) {
      Certificate.createIn(data);
    }
    // The links of unpaid orders survive a restart if the provider keeps its port.
    standIns =
        own(new StandIns(Service.isListening(port + 1000) ? 0 : port + 1000, data, url, client()));
    common.putAll(standIns.properties());
    common.put("shop.url", url.toString());
    common.put("shop.data", data.toString());
    if (!chosen.containsKey(REDIS)) {
      progress.accept("starting Redis");
      String directory = Files.createDirectories(data.resolve("redis")).toString();
      RedisServer redis =
          own(
              RedisServer.start(
                  "--dir",
                  directory,
                  "--appendonly",
                  "yes",
                  "--appendfsync",
                  "always",
                  "--notify-keyspace-events",
                  "Egx"));
      addServer("redis", redis.port(), redis::kill, redis::restart);
      common.put(REDIS, redis.uri());
    }
  }

  private PostgresServer startPostgres() {
    progress.accept("starting PostgreSQL");
    PostgresServer postgres =
        own(PostgresServer.startIn(data.resolve("postgres"), "shared_buffers=64MB"));
    addServer("postgres", postgres.port(), postgres::kill, postgres::restart);
    return postgres;
  }

  private void startDatabases() throws IOException {
    String url = startPostgres().jdbcUrl();
    for (String part : List.of("accounts", "catalog", "notifications", "payments")) {
      if (sql(url)
          .sql("SELECT 1 FROM pg_database WHERE datname = ?")
          .param(part)
          .query()
          .listOfRows()
          .isEmpty()) {
        sql(url).sql("CREATE DATABASE " + part).update();
      }
      databases.put(part, url.replace("/postgres?", "/" + part + "?") + SOCKET_TIMEOUT);
    }
    progress.accept("starting PostgreSQL for orders, with a replica");
    orders = own(new OrdersDatabase(data));
    orders
        .byName()
        .forEach((name, server) -> addServer(name, server.port(), server::kill, server::restart));
  }

  private Service service(String name, int webPort) {
    String part = name.replaceAll("-\\d", "");
    rpcPorts.put(name, FreePorts.next());
    Map<String, String> properties = new HashMap<>();
    properties.put("ashlar.rpc.server.port", String.valueOf(rpcPorts.get(name)));
    properties.put("server.tomcat.accesslog.prefix", "requests-" + name);
    if (part.equals("orders")) {
      properties.put("shop.orders.nodes", requireNonNull(orders).nodes());
    } else {
      properties.put(DATABASE, jdbcUrl(part));
    }
    return spring(name, "split," + part, webPort, properties);
  }

  private Service spring(String name, String profiles, int webPort, Map<String, String> own) {
    Map<String, String> properties = new LinkedHashMap<>(common);
    properties.put("spring.profiles.active", profiles + ",demo");
    properties.putAll(own);
    properties.putAll(chosen);
    properties.put("server.port", Integer.toString(webPort));
    metrics.put(name, URI.create("http://127.0.0.1:" + webPort + "/actuator/prometheus"));
    return add(name, Service.spring(name, properties, logs()));
  }

  private Service add(String name, Service service) {
    jvms.add(service);
    members.put(name, new Member(service::close, service::restart, service::isRunning));
    return own(service);
  }

  private void addServer(String name, int serverPort, Runnable kill, Runnable restart) {
    Runnable start =
        () -> {
          kill.run(); // It may have ended by itself.
          restart.run();
        };
    members.put(name, new Member(kill, start, () -> Service.isListening(serverPort)));
  }

  private <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Kills a process, as {@code kill -9} does. */
  public void kill(String name) {
    member(name).kill().run();
  }

  /** Starts a killed process, and waits until it is ready. */
  public void restart(String name) {
    if (!member(name).isRunning().getAsBoolean()) {
      member(name).restart().run();
    }
  }

  /** Replaces the primary of the orders' database by its replica. */
  public void promote() throws IOException {
    if (orders == null) {
      throw new IllegalStateException("only the split shop has a replica");
    }
    orders.promote();
  }

  private Member member(String name) {
    Member member = members.get(name);
    if (member == null) {
      throw new IllegalArgumentException("there is no " + name + ", only " + names());
    }
    return member;
  }

  public List<String> names() {
    return List.copyOf(members.keySet());
  }

  String status() {
    String primary = orders == null ? "" : orders.primaryName();
    return names().stream()
        .map(name ->
            "%-14s %s%s"
                .formatted(
                    name,
                    member(name).isRunning().getAsBoolean() ? "running" : "stopped",
                    name.equals(primary) ? ", primary" : ""))
        .collect(joining("\n"));
  }

  public URI url() {
    return url;
  }

  /** {@return the URLs of the metrics, by the names of their processes} */
  public Map<String, URI> metrics() {
    return new TreeMap<>(metrics);
  }

  /** Returns the time that the services, the proxy and the registry have used so far. */
  Duration cpuTime() {
    return jvms.stream().map(Service::cpuTime).reduce(Duration.ZERO, Duration::plus);
  }

  public Path logs() {
    return data.resolve("log");
  }

  /** {@return a new client that trusts this shop} */
  public HttpClient client() {
    return Certificate.client(data.resolve("localhost.crt"));
  }

  public StandIns standIns() {
    return requireNonNull(standIns);
  }

  public TestTokens tokens() {
    return new TestTokens(url, jdbcUrl("accounts"));
  }

  /** {@return the database of a part} */
  public String jdbcUrl(String part) {
    return orders != null && part.equals("orders")
        ? orders.primaryUrl()
        : requireNonNull(databases.get(part));
  }

  /** {@return the port on which a service of the split shop accepts rpc} */
  public int rpcPort(String name) {
    return requireNonNull(rpcPorts.get(name));
  }

  /** {@return a client that opens a connection for each statement} */
  public static JdbcClient sql(String jdbcUrl) {
    return JdbcClient.create(new DriverManagerDataSource(jdbcUrl));
  }

  /** Kills all processes. They are built to survive that, so there is no other way to stop. */
  @Override
  public void close() {
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } catch (Exception e) {
        progress.accept("cannot stop a process: " + e);
      }
    }
  }
}
