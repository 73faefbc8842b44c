package io.ashlar.examples.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Starts the server with a prompt. */
public final class Demo {
  /**
   * Unlike the launcher's defaults, these options keep the optimizing JIT compiler, which pays off
   * for a single busy JVM.
   */
  private static final String JAVA_OPTIONS =
      "-Xms512m -Xmx1g -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError";

  private Demo() {}

  /** Runs the example. The arguments are those of {@link Console#launch}. */
  public static void main(String[] arguments) {
    Console.launch(Demo::start, arguments);
  }

  static Node start(Console console, Launcher launcher, Settings given) {
    Settings settings = given.withDefault("JAVA_OPTIONS", JAVA_OPTIONS);
    int port = settings.freePorts(6379, 1);
    launcher.start("redis", Server.class, settings);
    launcher.awaitReady();
    console.print("A small Redis is ready: redis-cli -p " + port);
    console.add(
        "send COMMAND...",
        "sends a command, if redis-cli is not at hand",
        args -> {
          launcher.requireAlive(List.of("redis"));
          try (Client client = new Client(port)) {
            Stream<String> words = args.stream().map(word -> Text.of(word.getBytes(UTF_8)));
            return new String(Text.bytes(client.call(words.toArray(String[]::new)) + ""), UTF_8);
          }
        });
    console.add(
        "break",
        "kills a further server under load, with each kind of persistence",
        args -> breakIt(console, launcher, settings));
    return () -> {};
  }

  private static String breakIt(Console console, Launcher launcher, Settings settings)
      throws IOException {
    console.print(
        "persistence  writes/s  snapshot pause  restart  lost by kill -9  at risk in a power loss");
    for (Persistence persistence : Persistence.values()) {
      BreakIt.Result result = BreakIt.run(launcher, settings, persistence);
      console.print(
          "%-11s %,9.0f %,12d ms %6.1f s %,16d %,24d"
              .formatted(
                  persistence.name().toLowerCase(Locale.ROOT),
                  result.perSecond(),
                  result.pauseMillis(),
                  result.restartSeconds(),
                  result.lost(),
                  result.atRisk()));
      boolean isLogged = persistence.compareTo(Persistence.EVERYSEC) >= 0;
      if (result.wrong() > 0 || (isLogged && result.lost() > 0)) {
        throw new IllegalStateException("the recovery is wrong: " + result);
      }
    }
    return "Each server recovered a prefix of its writes.";
  }
}
