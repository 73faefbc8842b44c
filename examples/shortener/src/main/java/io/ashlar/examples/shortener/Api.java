package io.ashlar.examples.shortener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.cache.CacheLoadException;
import io.ashlar.examples.launcher.Assets;
import io.ashlar.examples.launcher.Console;
import io.ashlar.resilience.ResilienceException;
import io.javalin.Javalin;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP interface of an instance. */
final class Api {
  private static final Logger LOG = LoggerFactory.getLogger(Api.class);

  private final Links links;
  private final Clicks clicks;
  private final Supplier<List<String>> instances;
  private final URI publicUrl;

  Api(Links links, Clicks clicks, Supplier<List<String>> instances, URI publicUrl) {
    this.links = links;
    this.clicks = clicks;
    this.instances = instances;
    this.publicUrl = publicUrl;
  }

  /** Starts a server whose {@code stop()} waits up to the given time for running requests. */
  Javalin start(String host, int port, Duration stopTimeout) {
    return Javalin.create(
            config -> {
              config.startup.showJavalinBanner = false;
              config.startup.showOldJavalinVersionWarning = false;
              config.jetty.modifyServer(jetty -> jetty.setStopTimeout(stopTimeout.toMillis()));
              config.routes.get("/", Api::page);
              Assets.TYPES.forEach((name, type) ->
                  config.routes.get(
                      "/assets/" + name,
                      context -> context.contentType(type).result(Assets.open(name))));
              config.routes.post("/links", this::create);
              config.routes.get("/{code}", context -> redirect(context, clicks::record));
              // Link previews and checkers send HEAD, which does not count as a click.
              config.routes.head("/{code}", context -> redirect(context, code -> {}));
              config.routes.get("/{code}/clicks", this::count);
              config.routes.exception(InvalidTargetException.class, Api::badRequest);
              config.routes.exception(ResilienceException.class, Api::unavailable);
              config.routes.exception(CacheLoadException.class, Api::unavailable);
            })
        .start(host, port);
  }

  private static void page(Context context) {
    context
        .contentType("text/html; charset=utf-8")
        .result(requireNonNull(Api.class.getResourceAsStream("index.html")));
  }

  private void create(Context context) {
    String body;
    try {
      body = UTF_8.newDecoder().decode(ByteBuffer.wrap(context.bodyAsBytes())).toString();
    } catch (CharacterCodingException e) {
      throw new InvalidTargetException("the target is not valid UTF-8");
    }
    String link = publicUrl + "/" + links.create(body);
    context.status(HttpStatus.CREATED).header("Location", link).result(link + "\n");
  }

  /** Uses 302, because a browser would cache a 301, and its later clicks would not be counted. */
  private void redirect(Context context, Consumer<String> counter) {
    String target = resolve(context);
    if (target != null) {
      counter.accept(context.pathParam("code"));
      context.status(HttpStatus.FOUND).header("Location", target);
    }
  }

  private void count(Context context) {
    if (resolve(context) != null) {
      context.result(clicks.total(context.pathParam("code"), instances.get()) + "\n");
    }
  }

  private @Nullable String resolve(Context context) {
    String target = links.resolve(context.pathParam("code"));
    if (target == null) {
      context.status(HttpStatus.NOT_FOUND).result("there is no such link\n");
    }
    return target;
  }

  private static void badRequest(Exception failure, Context context) {
    context.status(HttpStatus.BAD_REQUEST).result(failure.getMessage() + "\n");
  }

  private static void unavailable(Exception failure, Context context) {
    LOG.warn("{} {} failed: {}", context.method(), context.path(), Console.explain(failure));
    context.status(HttpStatus.SERVICE_UNAVAILABLE).header("Retry-After", "1");
    context.result("too few instances are running; try again\n");
  }
}
