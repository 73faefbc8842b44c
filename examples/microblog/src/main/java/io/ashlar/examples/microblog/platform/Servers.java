package io.ashlar.examples.microblog.platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.examples.launcher.Assets;
import io.javalin.Javalin;
import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import io.javalin.util.JavalinException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The options that all HTTP servers of this application share. */
public final class Servers {
  private static final Logger LOG = LoggerFactory.getLogger(Servers.class);
  private static final Map<String, String> TYPES =
      Map.of("css", "text/css", "js", "text/javascript");

  private Servers() {}

  /** {@return a server that does not listen yet} */
  public static Javalin create(Consumer<JavalinConfig> routes) {
    return Javalin.create(config -> {
      config.startup.showJavalinBanner = false;
      config.startup.showOldJavalinVersionWarning = false;
      config.startup.startupWatcherEnabled = false;
      config.http.compressionStrategy = CompressionStrategy.NONE;
      routes.accept(config);
    });
  }

  /** Makes {@link #stop} wait for running requests. By default, Jetty cuts them off. */
  public static void drainOnStop(JavalinConfig config, Duration maxWait) {
    config.jetty.modifyServer(jetty -> jetty.setStopTimeout(maxWait.toMillis()));
  }

  /**
   * Stops a server. If its requests do not finish in time, Jetty stops anyway and then throws. That
   * is only logged here, because the caller still has to close the parts behind the server.
   */
  public static void stop(Javalin server) {
    try {
      server.stop();
    } catch (JavalinException e) {
      LOG.warn("the HTTP server has stopped before all its requests had finished", e);
    }
  }

  /** Serves the shared assets, and some files in the package of a class, below {@code /assets}. */
  public static void addFiles(JavalinConfig config, Class<?> owner, String... names) {
    Assets.TYPES.forEach((name, type) ->
        config.routes.get(
            "/assets/" + name,
            http ->
                http.contentType(type)
                    .header("Cache-Control", "max-age=60")
                    .result(Assets.open(name))));
    for (String name : names) {
      byte[] content = Resources.text(owner, name).getBytes(UTF_8);
      String type = TYPES.get(name.substring(name.indexOf('.') + 1)) + "; charset=utf-8";
      config.routes.get(
          "/assets/" + name,
          http -> http.contentType(type).header("Cache-Control", "max-age=60").result(content));
    }
  }
}
