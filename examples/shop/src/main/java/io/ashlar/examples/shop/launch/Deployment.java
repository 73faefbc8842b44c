package io.ashlar.examples.shop.launch;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.shop.standin.StandIns;
import io.ashlar.testkit.kafka.KafkaServer;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/** The processes of one shop, whose data is stored in one directory. Not thread-safe. */
public final class Deployment implements AutoCloseable {
  /**
   * The base timeout, which is generous because many JVMs may share two cores. The launcher waits
   * twelve times as long for a process to start.
   */
  public static final int TIMEOUT_SECONDS = 50;

  static final List<String> PARTS =
      List.of("accounts", "catalog", "notifications", "orders", "payments");
  static final String SOCKET_TIMEOUT = "&socketTimeout=60";

  private static final String DATABASE = "spring.datasource.url";
  private static final String REDIS = "spring.data.redis.url";
  private static final String KAFKA = "ashlar.messaging.kafka.bootstrap-servers";

  /** How the parts are distributed over processes. */
  public enum Layout {
    /** All parts in one process. */
    ONE,
    /** Each part as a service with its own database. Only orders runs twice. */
    SPLIT,
    /** Every service twice. */
    REPLICATED
  }

  private final Launcher launcher;
  private final Settings settings;
  private final Path data;
  private final int port;
  private final Map<String, String> overrides;
  private final Consumer<String> progress;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  private final Map<String, String> common = new LinkedHashMap<>();
  private final Map<String, String> databases = new HashMap<>();
  private final Map<String, Integer> rpcPorts = new HashMap<>();
  private final Map<String, URI> metrics = new TreeMap<>();
  private final List<String> jvms = new ArrayList<>();
  private final List<String> services = new ArrayList<>();
  private @Nullable StandIns standIns;
  private @Nullable OrdersDatabase orders;
  private URI url;

  /**
   * Creates a deployment without processes, which closes the launcher when it is closed.
   *
   * @param overrides Spring properties that override the ones that this class sets
   */
  public Deployment(
      Launcher launcher,
      Settings settings,
      Map<String, String> overrides,
      Consumer<String> progress) {
    if (launcher.mode() != Launcher.Mode.PROCESSES) {
      throw settings.invalid("MODE", "processes for the shop");
    }
    this.launcher = launcher;
    this.settings = settings;
    data = launcher.directory().normalize();
    port = settings.freePorts(8080, 1);
    this.overrides = Map.copyOf(overrides);
    this.progress = progress;
    url = URI.create("http://localhost:" + this.port);
  }

  /** {@return a deployment with its own launcher, which prints its progress} */
  public static Deployment in(Path data, int port, Map<String, String> overrides) {
    Settings settings =
        Settings.none()
            .with("DIRECTORY", data)
            .with("PORT", port)
            .with("TIMEOUT_SECONDS", TIMEOUT_SECONDS);
    return new Deployment(new Launcher(settings), settings, overrides, System.out::println);
  }

  /** Starts the servers and the shop, and waits until it responds. */
  public void start(Layout layout) throws IOException {
    if (layout == Layout.ONE) {
      startOne();
    } else {
      startSplit(layout);
    }
  }

  private void startOne() throws IOException {
    prepare();
    Runnable kafkaReady = startKafka();
    String database = overrides.get(DATABASE);
    if (database == null) {
      database = startPostgres().jdbcUrl() + SOCKET_TIMEOUT;
    }
    for (String part : PARTS) {
      databases.put(part, database);
    }
    kafkaReady.run();
    progress.accept("starting the shop");
    startSpring("shop", "all", port, Map.of(DATABASE, database));
    launcher.awaitReady();
  }

  private void startSplit(Layout layout) throws IOException {
    if (overrides.containsKey(DATABASE)) {
      throw new IllegalStateException(
          "each service needs a database of its own: omit --" + DATABASE);
    }
    url = URI.create("https://localhost:" + port);
    prepare();
    Runnable kafkaReady = startKafka();
    String registry = "registry=127.0.0.1:" + FreePorts.next();
    // The services register again, so the registry's data from an earlier run can be deleted.
    FileSystemUtils.deleteRecursively(data.resolve("registry"));
    startPlain("registry", Registry.class, settings.with("REGISTRY", registry));
    startProxy(registry);
    common.put("shop.registry.members", registry);
    startDatabases();
    kafkaReady.run();
    for (String part : PARTS) {
      boolean runsTwice = layout == Layout.REPLICATED || part.equals("orders");
      (runsTwice ? List.of(part + "-1", part + "-2") : List.of(part))
          .forEach(name -> startService(name, part));
    }
    progress.accept("starting " + String.join(", ", services));
    launcher.awaitReady();
    HttpClient client = client();
    for (String path : List.of("/login", "/", "/orders", "/preferences", "/webhooks/payments")) {
      HttpRequest request =
          HttpRequest.newBuilder(url.resolve(path)).timeout(settings.timeout()).build();
      Waits.retry(
          "the proxy serves " + path,
          () -> {
            int status = client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            if (status >= 500) {
              throw new IOException("status " + status);
            }
          });
    }
  }

  private void startProxy(String registry) {
    int internalPort = FreePorts.next();
    common.put("shop.accounts.url", "http://127.0.0.1:" + internalPort);
    int metricsPort = FreePorts.next();
    metrics.put("proxy", URI.create("http://127.0.0.1:" + metricsPort + "/metrics"));
    boolean isTraced = overrides.getOrDefault("spring.profiles.include", "").contains("observe");
    String sampling =
        isTraced
            ? overrides.getOrDefault("management.tracing.sampling.probability", "0.1")
            : "none";
    boolean isLogged = !"false".equals(overrides.get("server.tomcat.accesslog.enabled"));
    String accessLog = isLogged ? logs().resolve("requests-proxy.log").toString() : "none";
    startPlain(
        "proxy",
        Gateway.class,
        settings
            .with("REGISTRY", registry)
            .with("PORT", port)
            .with("INTERNAL_PORT", internalPort)
            .with("METRICS_PORT", metricsPort)
            .with("DATA", data)
            .with("SAMPLING", sampling)
            .with("ACCESS_LOG", accessLog));
  }

  private void startPlain(String name, Class<? extends Node> type, Settings own) {
    String options =
        own.text("JAVA_OPTIONS", SpringNode.SMALL_JVM)
            + " -Dlogback.configurationFile=logback-file.xml";
    jvms.add(name);
    launcher.start(
        name,
        type,
        own.with("JAVA_OPTIONS", options).with("LOG_FILE", logs().resolve(name + ".log")));
  }

  private void prepare() throws IOException {
    Files.createDirectories(logs());
    if (own(FileChannel.open(
                data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE))
            .tryLock()
        == null) {
      throw new IllegalStateException(
          "another shop uses " + data + ": stop it, or set EXAMPLE_DIRECTORY");
    }

    if (url.getScheme().equals("https")) {
      Certificate.createIn(data);
    }
    // The links of unpaid orders survive a restart if the provider keeps its port.
    standIns =
        own(new StandIns(FreePorts.isFree(port + 1000) ? port + 1000 : 0, data, url, client()));
    common.putAll(standIns.properties());
    common.put("shop.url", url.toString());
    common.put("shop.data", data.toString());
    if (!overrides.containsKey(REDIS)) {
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
      launcher.adopt("redis", redis.port(), redis::kill, redis::restart);
      common.put(REDIS, redis.uri());
    }
  }

  /** Starts Kafka alongside the databases, and returns an action that waits for it. */
  private Runnable startKafka() {
    // A killed consumer keeps its partitions for this time.
    common.put("ashlar.messaging.kafka.properties.session.timeout.ms", "10000");
    if (overrides.containsKey(KAFKA)) {
      return () -> {};
    }
    progress.accept("starting Kafka");
    CompletableFuture<KafkaServer> starting =
        CompletableFuture.supplyAsync(
            () -> KafkaServer.startIn(data.resolve("kafka")),
            work -> new Thread(work, "start-kafka").start());
    resources.push(() -> starting.join().close());
    return () -> {
      KafkaServer kafka = starting.join();
      launcher.adopt(
          "kafka",
          URI.create("//" + kafka.bootstrapServers()).getPort(),
          kafka::kill,
          kafka::restart);
      common.put(KAFKA, kafka.bootstrapServers());
    };
  }

  private PostgresServer startPostgres() {
    progress.accept("starting PostgreSQL");
    PostgresServer postgres =
        own(PostgresServer.startIn(data.resolve("postgres"), "shared_buffers=64MB"));
    launcher.adopt("postgres", postgres.port(), postgres::kill, postgres::restart);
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
        .forEach(
            (name, server) -> launcher.adopt(name, server.port(), server::kill, server::restart));
  }

  private void startService(String name, String part) {
    rpcPorts.put(name, FreePorts.next());
    Map<String, String> properties = new HashMap<>();
    properties.put("ashlar.rpc.server.port", String.valueOf(rpcPorts.get(name)));
    properties.put("server.tomcat.accesslog.prefix", "requests-" + name);
    if (part.equals("orders")) {
      properties.put("shop.orders.nodes", requireNonNull(orders).nodes());
    } else {
      properties.put(DATABASE, jdbcUrl(part));
    }
    startSpring(name, "split," + part, FreePorts.next(), properties);
  }

  private void startSpring(String name, String profiles, int webPort, Map<String, String> own) {
    Map<String, String> properties = new LinkedHashMap<>(common);
    properties.put("spring.profiles.active", profiles + ",demo");
    properties.putAll(own);
    properties.putAll(overrides);
    properties.put("server.port", Integer.toString(webPort));
    metrics.put(name, URI.create("http://127.0.0.1:" + webPort + "/actuator/prometheus"));
    jvms.add(name);
    services.add(name);
    SpringNode.start(launcher, name, settings, properties);
  }

  /** Registers a resource to be closed with this deployment, and returns it. */
  private <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  public Launcher launcher() {
    return launcher;
  }

  /** {@return the names of the processes that run parts of the shop} */
  public List<String> services() {
    return List.copyOf(services);
  }

  /** Replaces the primary of the orders' database with its replica. */
  public void promote() throws IOException {
    if (orders == null) {
      throw new IllegalStateException("only the split shop has a replica");
    }
    orders.promote();
  }

  /** {@return the name of the server that the orders of the split shop are written to} */
  public String ordersPrimary() {
    return requireNonNull(orders).primaryName();
  }

  public URI url() {
    return url;
  }

  /** {@return the URLs of the metrics, by the names of their processes} */
  public Map<String, URI> metrics() {
    return new TreeMap<>(metrics);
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
    launcher.kill(jvms.toArray(String[]::new));
    launcher.close();
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } catch (Exception e) {
        progress.accept("cannot stop a process: " + e);
      }
    }
  }
}
