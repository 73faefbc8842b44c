package io.ashlar.examples.microblog.web;

import static java.util.Objects.requireNonNull;

import io.ashlar.cache.CacheLoadException;
import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.microblog.image.Images;
import io.ashlar.examples.microblog.platform.Broadcast;
import io.ashlar.examples.microblog.platform.Certificates;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Servers;
import io.ashlar.examples.microblog.platform.Telemetry;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.resilience.ResilienceException;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.metrics.ResilienceMetrics;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.config.SizeUnit;
import io.javalin.http.Context;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.eclipse.jetty.server.LocalConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server of an instance: its routes, its limits, and the response to each failure. */
public final class Site implements AutoCloseable {
  static final int MAX_BODY_BYTES = Images.MAX_BYTES + 100_000;

  private static final Logger LOG = LoggerFactory.getLogger(Site.class);
  private static final int MAX_BODIES_PER_ADDRESS = 32;
  private static final String POST_PATH = "/users/{name}/posts/{id}";
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'self'; frame-ancestors 'none'; form-action 'self'; base-uri 'none'";
  private static final Duration[] LATENCY_BUCKETS =
      LongStream.of(1, 5, 10, 25, 50, 100, 250, 1_000, 5_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  @FunctionalInterface
  private interface Route {
    void serve(Visit visit) throws Exception;
  }

  private final Services services;
  private final Telemetry telemetry;
  private final Views views;
  private final LiveUpdates live;
  private final Bulkhead shedder;
  private final KeyedLimiter writes =
      KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(10), 100)).name("writes").build();
  private final Map<String, Timer> timers = new ConcurrentHashMap<>();
  private final Bulkhead bodies = Bulkhead.builder(100).name("bodies").build();
  private final Map<String, Integer> bodiesByAddress = new ConcurrentHashMap<>();
  private final Javalin server;

  /** Creates a server that does not listen yet. */
  public Site(
      Services services,
      Broadcast notices,
      Telemetry telemetry,
      Timeouts timeouts,
      Map<String, BooleanSupplier> probes) {
    this.services = services;
    this.telemetry = telemetry;
    views = new Views(services.trends());
    live = new LiveUpdates(services.graph());
    notices.listen(live::onNotice);
    shedder =
        Bulkhead.builder(64)
            .targetDelay(Duration.ofMillis(5), timeouts.step())
            .name("site")
            .queue(128)
            .maxWait(timeouts.step())
            .build();
    telemetry.bind(new ResilienceMetrics().bulkhead(shedder).keyedLimiter(writes));
    server =
        Servers.create(config -> {
          Servers.drainOnStop(config, timeouts.total());
          config.http.maxRequestSize = 100_000;
          config.jetty.multipartConfig.maxTotalRequestSize(MAX_BODY_BYTES, SizeUnit.BYTES);
          probes.forEach((path, probe) ->
              config.routes.get(path, http -> http.status(probe.getAsBoolean() ? 200 : 503)));
          config.routes.get(
              "/metrics",
              http -> http.contentType("text/plain; version=0.0.4").result(telemetry.scrape()));
          Servers.addFiles(config, Site.class, "site.css", "site.js");
          addRoutes(config, timeouts);
        });
  }

  private void addRoutes(JavalinConfig config, Timeouts timeouts) {
    Pages pages = new Pages(services, views, timeouts);
    Actions actions = new Actions(services);
    Logins logins = new Logins(services, views);
    get(config, "/", pages::home);
    get(config, "/search", pages::search);
    get(config, "/users/{name}", pages::profile);
    get(config, "/users/{name}/followers", pages::followers);
    get(config, POST_PATH, pages::post);
    get(config, "/live", live::open);
    get(config, "/signup", visit -> logins.showForm(visit, Map.of()));
    get(config, "/login", visit -> logins.showForm(visit, Map.of()));
    post(config, "/signup", visit -> logins.withCookie(visit, logins::signUp));
    post(config, "/login", visit -> logins.withCookie(visit, logins::logIn));
    post(config, "/accounts", visit -> logins.withToken(visit, logins::signUp));
    post(config, "/tokens", visit -> logins.withToken(visit, logins::logIn));
    post(config, "/logout", logins::logOut);
    post(config, "/posts", asUser(actions::post));
    post(config, POST_PATH + "/delete", asUser(actions::delete));
    post(config, POST_PATH + "/comments", asUser(actions::comment));
    post(config, POST_PATH + "/like", asUser(actions::like));
    post(config, POST_PATH + "/unlike", asUser(actions::unlike));
    post(config, "/users/{name}/follow", asUser(actions::follow));
    post(config, "/users/{name}/unfollow", asUser(actions::unfollow));
    get(
        config,
        "/*",
        visit -> {
          throw RequestException.notFound("page");
        });
  }

  private void get(JavalinConfig config, String path, Route route) {
    config.routes.get(path, http -> serve(http, "GET " + path, route));
    config.routes.head(path, http -> serve(http, "HEAD " + path, route));
  }

  private void post(JavalinConfig config, String path, Route route) {
    config.routes.post(path, http -> serve(http, "POST " + path, route));
  }

  private Route asUser(Route route) {
    return visit -> {
      String user = visit.user();
      visit.checkCsrf();
      writes.acquire(user);
      route.serve(visit);
    };
  }

  private void serve(Context http, String name, Route route) throws Exception {
    long start = System.nanoTime();
    http.header("Content-Security-Policy", CONTENT_SECURITY_POLICY)
        .header("X-Content-Type-Options", "nosniff")
        .header("Cache-Control", "no-store");
    telemetry.inSpan(name, http, () -> respond(new Visit(http), name, route));
    timers
        .computeIfAbsent(name + http.statusCode(), absent -> timer(name, http.statusCode()))
        .record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
  }

  private Timer timer(String route, int status) {
    return Timer.builder("microblog.requests")
        .tags("route", route, "status", Integer.toString(status))
        .serviceLevelObjectives(LATENCY_BUCKETS)
        .register(telemetry.meters());
  }

  private void respond(Visit visit, String name, Route route) throws IOException {
    try {
      Visit.checkEncoding(visit.http.queryString());
      if (name.startsWith("POST")) {
        receiveForm(visit);
      }
      shedder
          .forCriticality(Criticality.NORMAL)
          .run(() -> {
            visit.identify(services.sessions());
            route.serve(visit);
          });
    } catch (RequestException e) {
      fail(visit, e.status(), requireNonNull(e.getMessage()));
    } catch (RateLimitedException e) {
      visit.http.header("Retry-After", Long.toString(e.retryAfter().toSeconds() + 1));
      fail(visit, 429, "That was too fast. Wait a moment, and try again.");
    } catch (SQLException | ResilienceException | CacheLoadException e) {
      LOG.atWarn()
          .addKeyValue("route", name)
          .addKeyValue("cause", Console.explain(e))
          .log("a part is unavailable");
      telemetry.markFailed(e);
      visit.http.header("Retry-After", "1");
      fail(visit, 503, "A part of the site is unavailable. Try again in a moment.");
    } catch (Exception e) {
      LOG.atError().addKeyValue("route", name).setCause(e).log("a request has failed");
      telemetry.markFailed(e);
      fail(visit, 500, "Something went wrong on our side.");
    }
  }

  /**
   * Receives the request body. A body that never arrives blocks a thread, so the number of
   * concurrent bodies is limited, per address and in total, to keep most threads free for reads.
   */
  private void receiveForm(Visit visit) throws IOException {
    String address = visit.address();
    try {
      if (bodiesByAddress.merge(address, 1, Integer::sum) > MAX_BODIES_PER_ADDRESS) {
        throw new RequestException(429, "Too many forms from your address are still being sent.");
      }
      bodies.run(visit::receiveForm);
    } finally {
      bodiesByAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
    }
  }

  private void fail(Visit visit, int status, String message) throws IOException {
    visit.http.status(status);
    if (status == 401) {
      visit.http.header("WWW-Authenticate", "Bearer");
    }
    views.show(
        visit,
        "error",
        Map.of("error", message),
        Map.of("title", status == 404 ? "Not found" : "That did not work"));
  }

  /** Listens, and sends itself some requests, so that no user waits while classes are loaded. */
  public void start(Certificates certificates, String host, int port) throws IOException {
    certificates.start(server, host, port);
    LocalConnector self = new LocalConnector(server.jettyServer().server());
    try {
      self.start();
      for (String type : List.of("text/html", "application/json")) {
        self.getResponse("GET /search HTTP/1.0\r\nHost: localhost\r\nAccept: " + type + "\r\n\r\n");
      }
      self.stop();
    } catch (Exception e) {
      throw new IOException("the site cannot serve its first requests", e);
    }
  }

  /** Ends the streams of live updates, which would never finish, and waits for other requests. */
  @Override
  public void close() {
    live.close();
    Servers.stop(server);
  }
}
