package io.ashlar.examples.microblog.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.samskivert.mustache.Mustache;
import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.microblog.node.Instance;
import io.ashlar.examples.microblog.node.Operations;
import io.ashlar.examples.microblog.platform.Events;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Resources;
import io.ashlar.examples.microblog.platform.Servers;
import io.ashlar.examples.microblog.web.Site;
import io.javalin.Javalin;
import io.javalin.http.Context;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The page that shows the live system and breaks it. It listens only on loopback. */
final class ControlRoom implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlRoom.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Deployment deployment;
  private final Faults faults;
  private final Traffic traffic;
  private final Checker checker;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Javalin server;

  ControlRoom(Deployment deployment, Faults faults, Traffic traffic, Checker checker) {
    this.deployment = deployment;
    this.faults = faults;
    this.traffic = traffic;
    this.checker = checker;
    String page = page();
    server =
        Servers.create(
                config -> {
                  config.routes.before(ControlRoom::admit);
                  config.routes.get(
                      "/",
                      http ->
                          http.contentType("text/html; charset=utf-8")
                              .result(page.getBytes(UTF_8)));
                  Servers.addFiles(config, ControlRoom.class, "room.css", "room.js");
                  Servers.addFiles(config, Site.class, "site.css", "icon.svg");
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

  /** Another site in the user's browser can neither set this header nor use this host name. */
  private static void admit(Context http) {
    http.header("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'");
    if (!String.valueOf(http.host()).matches("(localhost|127\\.0\\.0\\.1)(:[0-9]+)?")) {
      throw new RequestException(403, "use the host name localhost");
    } else if (http.req().getMethod().equals("POST") && http.header("X-Control-Room") == null) {
      throw new RequestException(403, "a POST needs the header X-Control-Room");
    }
  }

  private void start(Context http) {
    Callable<String> task =
        faults.prepare(
            Experiment.parse(http.pathParam("id")),
            requireNonNullElse(http.queryParam("target"), ""));
    threads.execute(() -> {
      try {
        LOG.info("{}", task.call());
      } catch (Exception e) {
        LOG.warn("an experiment failed", e); // The page shows it, too.
      }
    });
    http.status(202);
  }

  private Map<String, Object> state() {
    Faults.Running running = faults.running();
    Map<String, String> processes = new LinkedHashMap<>();
    Map<String, Operations.Status> statuses = new TreeMap<>();
    for (String name : deployment.instances()) {
      String effect = running.effects().get(name);
      if (effect == null) {
        deployment.statusOf(name).ifPresent(status -> statuses.put(name, status));
        effect = statuses.containsKey(name) ? "up" : deployment.isAlive(name) ? "silent" : "killed";
      }
      processes.put(name, effect);
    }
    Stream.concat(Deployment.DATABASES.stream(), Stream.of(Deployment.KAFKA))
        .forEach(name -> processes.put(name, running.effects().getOrDefault(name, "up")));
    List<Events.Lag> lags =
        statuses.keySet().stream()
            .limit(1)
            .flatMap(name ->
                Deployment.DATABASES.stream()
                    .filter(shard -> !running.effects().containsKey(shard))
                    .flatMap(
                        shard -> deployment.ask(name, instance -> instance.lag(shard)).stream()))
            .toList();
    Ledger.Verdict verdict = checker.verdict();
    return Map.of(
        "processes", processes,
        "statuses", statuses,
        "lags", lags,
        "traffic", traffic.history(),
        "totals", traffic.totals(),
        "verdict", verdict,
        "verdictText", verdict.toString(),
        "running", running.experiment(),
        "log", faults.log());
  }

  @Override
  public void close() {
    server.stop();
    threads.shutdownNow();
  }
}
