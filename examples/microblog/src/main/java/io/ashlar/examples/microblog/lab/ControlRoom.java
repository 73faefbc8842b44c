package io.ashlar.examples.microblog.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.samskivert.mustache.Mustache;
import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.State;
import io.ashlar.examples.microblog.node.Instance;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Events;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Resources;
import io.ashlar.examples.microblog.platform.Servers;
import io.javalin.Javalin;
import io.javalin.http.Context;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** The page that shows the live system and breaks it. It listens only on loopback. */
final class ControlRoom implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlRoom.class);
  private static final JsonMapper JSON = new JsonMapper();

  private final Deployment deployment;
  private final ExperimentRunner experiments;
  private final Traffic traffic;
  private final Checker checker;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Javalin server;

  ControlRoom(
      Deployment deployment, ExperimentRunner experiments, Traffic traffic, Checker checker) {
    this.deployment = deployment;
    this.experiments = experiments;
    this.traffic = traffic;
    this.checker = checker;
    String page = page();
    server =
        Servers.create(
                config -> {
                  config.routes.before(ControlRoom::rejectCrossSite);
                  config.routes.get(
                      "/",
                      http ->
                          http.contentType("text/html; charset=utf-8")
                              .result(page.getBytes(UTF_8)));
                  Servers.addFiles(config, ControlRoom.class, "room.css", "room.js");

                  config.routes.get(
                      "/state",
                      http ->
                          http.contentType("application/json")
                              .result(JSON.writeValueAsBytes(state())));
                  config.routes.post("/experiments/{id}", this::start);
                  config.routes.post(
                      "/threshold/{value}",
                      http ->
                          deployment
                              .operationsOfLeader()
                              .setPullThreshold(Instance.parseThreshold(http.pathParam("value"))));
                  config.routes.post(
                      "/purge", http -> deployment.operationsOfLeader().purgeImages());
                  config.routes.exception(
                      RequestException.class,
                      (e, http) -> http.status(e.status()).result(Console.explain(e)));
                  config.routes.exception(
                      IllegalArgumentException.class,
                      (e, http) -> http.status(400).result(Console.explain(e)));
                  config.routes.exception(
                      RuntimeException.class,
                      (e, http) -> http.status(409).result(Console.explain(e)));
                })
            .start("127.0.0.1", deployment.controlPort());
  }

  private String page() {
    List<Map<String, Object>> buttons =
        Stream.of(Experiment.values())
            .map(one ->
                Map.<String, Object>of(
                    "id",
                    one.id(),
                    "title",
                    one.title,
                    "modules",
                    one.modules,
                    "expectation",
                    one.expectation,
                    "aimed",
                    Experiment.OF_INSTANCES.contains(one)))
            .toList();
    return Mustache.compiler()
        .compile(Resources.text(ControlRoom.class, "room.html"))
        .execute(
            Map.of(
                "site",
                deployment.site(),
                "experiments",
                buttons,
                "password",
                Population.PASSWORD));
  }

  /**
   * Rejects cross-site requests and DNS rebinding. Another site in the user's browser can neither
   * set the {@code X-Control-Room} header nor use localhost as its host name.
   */
  private static void rejectCrossSite(Context http) {
    http.header("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'");
    if (!String.valueOf(http.host()).matches("(localhost|127\\.0\\.0\\.1)(:[0-9]+)?")) {
      throw new RequestException(403, "use the host name localhost");
    } else if (http.req().getMethod().equals("POST") && http.header("X-Control-Room") == null) {
      throw new RequestException(403, "a POST needs the header X-Control-Room");
    }
  }

  private void start(Context http) {
    Supplier<String> task =
        experiments.prepare(
            Experiment.parse(http.pathParam("id")),
            requireNonNullElse(http.queryParam("target"), ""));
    threads.execute(() -> {
      try {
        LOG.info("{}", task.get());
      } catch (RuntimeException e) {
        LOG.warn("an experiment failed", e); // The page shows it, too.
      }
    });
    http.status(202);
  }

  private Map<String, Object> state() {
    Map<String, String> processes = new LinkedHashMap<>();
    Map<String, Operations.Status> statuses = new TreeMap<>();
    for (String name : deployment.launcher.names()) {
      State state = deployment.launcher.probe(name);
      if (state == State.UP && deployment.instances().contains(name)) {
        deployment.statusOf(name).ifPresent(status -> statuses.put(name, status));
        state = statuses.containsKey(name) ? State.UP : State.SILENT;
      }
      processes.put(name, state.toString());
    }
    List<Events.Lag> lags =
        statuses.keySet().stream()
            .limit(1)
            .flatMap(name ->
                deployment.databases().stream()
                    .filter(shard -> State.UP.toString().equals(processes.get(shard)))
                    .flatMap(
                        shard -> deployment.ask(name, instance -> instance.lag(shard)).stream()))
            .toList();
    Ledger.Verdict verdict = checker.verdict();
    return Map.of(
        "processes",
        processes,
        "statuses",
        statuses,
        "lags",
        lags,
        "traffic",
        traffic.history(),
        "totals",
        traffic.totals(),
        "verdict",
        verdict,
        "verdictText",
        verdict.toString(),
        "verdictAge",
        checker.ageSeconds(),
        "running",
        experiments.running(),
        "log",
        experiments.log());
  }

  @Override
  public void close() {
    server.stop();
    threads.shutdownNow();
  }
}
