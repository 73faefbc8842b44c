package io.ashlar.examples.shop.observe;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Prometheus, Zipkin, Jaeger and OpenSearch, or those of them that are available. Each starts
 * without data. Not thread-safe.
 */
public final class Observatory implements AutoCloseable {
  public static final String PROMETHEUS = "Prometheus";
  public static final String ZIPKIN = "Zipkin";
  public static final String JAEGER = "Jaeger";
  public static final String OPENSEARCH = "OpenSearch";
  public static final String LOG_SEARCH = "Log search";

  private final Path home =
      Path.of(System.getProperty("example.home", ".")).toAbsolutePath().normalize();
  private final Path jars = home.resolve("target/servers");
  private final Path data;
  private final IntSupplier ports;
  private final Map<String, Server> servers = new HashMap<>();
  private final Map<String, URI> addresses = new LinkedHashMap<>();
  private final Map<String, String> missing = new LinkedHashMap<>();
  private final List<URI> collectors = new CopyOnWriteArrayList<>();
  private @Nullable OtlpRelay relay;
  private @Nullable Shipper shipper;
  private @Nullable LogIndex logs;

  /** Creates an observatory without processes. It owns the directory. */
  public Observatory(Path data, IntSupplier ports) {
    this.data = data.toAbsolutePath();
    this.ports = ports;
  }

  /** Starts Zipkin alone, without waiting for it. */
  public void startCollector(Consumer<String> progress) throws IOException {
    FileSystemUtils.deleteRecursively(data);
    Files.createDirectories(data);
    relay = new OtlpRelay(new SpanCollectors(collectors));
    if (download(progress)) {
      int port = ports.getAsInt();
      launch(
          ZIPKIN,
          port,
          Server.java(
              "-jar",
              jars.resolve("zipkin.jar").toString(),
              "--armeria.ports[0].ip=127.0.0.1",
              "--armeria.ports[0].port=" + port,
              "--armeria.ports[0].protocols[0]=http",
              "--zipkin.storage.mem.max-spans=100000"));
      collect(port);
    } else {
      List.of(ZIPKIN, OPENSEARCH)
          .forEach(name ->
              missing.put(
                  name,
                  "the download from Maven Central has failed; see "
                      + data.resolve("download.log")));
    }
  }

  /** Starts the servers for spans and logs, without waiting for them. */
  public void start(Consumer<String> progress) throws IOException {
    startCollector(progress);
    if (!missing.containsKey(OPENSEARCH)) {
      int port = ports.getAsInt();
      launch(
          OPENSEARCH,
          port,
          Server.java(
              "-cp",
              jars.resolve("opensearch") + "/*",
              home.resolve("servers/SearchNode.java").toString(),
              data.resolve("opensearch").toString(),
              "" + port));
    }
    Optional<String> jaeger = Server.find("jaeger-all-in-one");
    if (jaeger.isPresent()) {
      startJaeger(jaeger.get());
    } else {
      missing.put(
          JAEGER,
          "put jaeger-all-in-one on the PATH: conda-forge's package jaeger, or version 1 from jaegertracing.io");
    }
  }

  private boolean download(Consumer<String> progress) throws IOException {
    Path done = jars.resolve("downloaded");
    Path pom = home.resolve("servers/pom.xml");
    if (Files.exists(done) && Files.mismatch(done, pom) < 0) {
      return true;
    }
    progress.accept("downloading Zipkin and OpenSearch, about 200 MB");
    FileSystemUtils.deleteRecursively(jars);
    Process maven =
        new ProcessBuilder("./mvnw", "-B", "-q", "-f", pom.toString(), "validate")
            .directory(home.resolve("../..").toFile())
            .redirectErrorStream(true)
            .redirectOutput(data.resolve("download.log").toFile())
            .start();
    if (maven.onExit().join().exitValue() != 0) {
      return false;
    }
    Files.copy(pom, done);
    return true;
  }

  private void startJaeger(String program) throws IOException {
    int port = ports.getAsInt();
    int zipkinPort = ports.getAsInt();
    List<String> command =
        new ArrayList<>(
            List.of(
                program,
                "--memory.max-traces=20000",
                "--query.http-server.host-port=127.0.0.1:" + port,
                "--collector.zipkin.host-port=127.0.0.1:" + zipkinPort));
    // By default, these listen on fixed ports of all interfaces.
    for (String listener :
        List.of(
            "admin.http",
            "collector.grpc-server",
            "collector.http-server",
            "query.grpc-server",
            "http-server")) {
      command.add("--" + listener + ".host-port=127.0.0.1:" + ports.getAsInt());
    }
    for (String listener : List.of("jaeger-binary", "jaeger-compact", "zipkin-compact")) {
      command.add("--processor." + listener + ".server-host-port=127.0.0.1:0");
    }
    launch(JAEGER, port, command);
    collect(zipkinPort);
  }

  private void collect(int port) {
    collectors.add(URI.create("http://127.0.0.1:" + port + "/api/v2/spans"));
  }

  private void launch(String name, int port, List<String> command) throws IOException {
    servers.put(name, new Server(port, data.resolve(name + ".log"), command));
  }

  /** {@return the properties with which a service sends its spans here} */
  public Map<String, String> properties() {
    return Map.of(
        "spring.profiles.include",
        "observe",
        "management.opentelemetry.tracing.export.otlp.endpoint",
        Objects.requireNonNull(relay, "not started").url().toString());
  }

  /**
   * Begins to ship logs and to scrape, and waits until all servers are ready.
   *
   * @param targets the URLs of metrics by the names of their processes
   */
  public void watch(Path logDirectory, Map<String, URI> targets) throws IOException {
    Shipper started = new Shipper(ports.getAsInt());
    shipper = started;
    await(ZIPKIN, "/health");
    await(JAEGER, "/api/services");
    started.shipSpansOfProxy(logDirectory, collectors());
    Optional<URI> openSearch = await(OPENSEARCH, "/_cluster/health?wait_for_status=yellow");
    if (openSearch.isPresent()) {
      logs = started.shipLogs(logDirectory, openSearch.get());
      addresses.put(LOG_SEARCH, started.url());
    }
    Optional<String> prometheus = Server.find("prometheus");
    if (prometheus.isPresent()) {
      Map<String, URI> all = new LinkedHashMap<>(targets);
      all.put("shipper", started.url().resolve("/metrics"));
      startPrometheus(prometheus.get(), all);
    } else {
      missing.put(
          PROMETHEUS,
          "put prometheus on the PATH: the package prometheus of Debian, Homebrew or conda-forge");
    }
  }

  private void startPrometheus(String program, Map<String, URI> targets) throws IOException {
    List<Object> configs = new ArrayList<>();
    targets.forEach((name, url) ->
        configs.add(
            Map.of(
                "targets",
                List.of(url.getAuthority()),
                "labels",
                Map.of(
                    "job",
                    name.replaceFirst("-\\d$", ""),
                    "instance",
                    name,
                    "__metrics_path__",
                    url.getPath()))));
    Path config = data.resolve("prometheus.yml"); // JSON is YAML, too.
    JsonMapper.shared()
        .writerWithDefaultPrettyPrinter()
        .writeValue(
            config,
            Map.of(
                "global", Map.of("scrape_interval", "5s"),
                "rule_files",
                    List.of(home.resolve("../../docs/monitoring/rules").normalize() + "/*.yml"),
                "scrape_configs", List.of(Map.of("job_name", "shop", "static_configs", configs))));
    int port = ports.getAsInt();
    launch(
        PROMETHEUS,
        port,
        List.of(
            program,
            "--config.file=" + config,
            "--storage.tsdb.path=" + data.resolve("prometheus"),
            "--web.listen-address=127.0.0.1:" + port,
            "--enable-feature=exemplar-storage"));
    await(PROMETHEUS, "/-/ready");
  }

  /**
   * Waits for a server and returns its address. A server that fails to start is reported as
   * missing, and the shop runs without it.
   */
  private Optional<URI> await(String name, String probe) {
    Server server = servers.get(name);
    try {
      if (server != null) {
        addresses.put(name, server.awaitReady(probe));
      }
    } catch (IOException e) {
      missing.put(name, String.valueOf(e.getMessage()));
    }
    return address(name);
  }

  /** {@return the address of a server, unless it is missing} */
  public Optional<URI> address(String name) {
    return Optional.ofNullable(addresses.get(name));
  }

  public Optional<LogIndex> logs() {
    return Optional.ofNullable(logs);
  }

  public SpanCollectors collectors() {
    return new SpanCollectors(List.copyOf(collectors));
  }

  /** {@return a line for each server, with its address or the way to get it} */
  public String describe() {
    StringBuilder lines = new StringBuilder();
    addresses.forEach((name, url) -> lines.append("%-11s %s%n".formatted(name + ":", url)));
    missing.forEach(
        (name, hint) -> lines.append("%-11s missing: %s%n".formatted(name + ":", hint)));
    return lines
        .append("Grafana:    not started; import the files in docs/monitoring/dashboards")
        .toString();
  }

  @Override
  public void close() {
    if (relay != null) {
      relay.close();
    }
    if (shipper != null) {
      shipper.close();
    }
    servers.values().forEach(Server::close);
  }
}
