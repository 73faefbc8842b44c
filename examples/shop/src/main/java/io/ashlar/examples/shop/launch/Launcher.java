package io.ashlar.examples.shop.launch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.examples.shop.observe.Observatory;
import io.ashlar.testkit.process.ChildProcessException;
import io.ashlar.testkit.process.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/** The command {@code start}. */
@Command(
    name = "start",
    description = "Starts the shop and its servers.",
    footer = "%nOther options are properties of Spring, such as --spring.datasource.url=URL.")
public final class Launcher implements Callable<Integer> {
  @Option(names = "--split", description = "Runs each part as a service, behind a proxy.")
  boolean split;

  @Option(
      names = "--observe",
      description = "Adds traces, and the servers for metrics, traces and logs.")
  boolean observe;

  @Option(names = "--port", description = "Default: 8080, or 8443 with --split; 0 for any.")
  int port = -1;

  @Option(names = "--data", paramLabel = "DIRECTORY", description = "Default: examples/shop/data.")
  Path data = Path.of(System.getProperty("shop.home", "."), "data");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  boolean help;

  @Unmatched List<String> properties = new ArrayList<>();

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new Launcher()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    Map<String, String> chosen = new LinkedHashMap<>();
    for (String property : properties) {
      if (!property.matches("--[\\w-]+\\.[^=]+=.*")) {
        System.err.println("unknown option " + property + "; see --help");
        return 2;
      }
      String[] parts = property.substring(2).split("=", 2);
      chosen.put(parts[0], parts[1]);
    }
    long begin = System.nanoTime();
    Consumer<String> progress =
        step ->
            System.out.printf(
                Locale.ROOT, "%5.1f s  %s%n", (System.nanoTime() - begin) / 1e9, step);
    int front = port >= 0 ? port : split ? 8443 : 8080;
    Path directory = data.resolve(split ? "split" : "one");
    Observatory servers = new Observatory(directory.resolve("observe"), FreePorts::next);
    if (observe) {
      servers.start(progress);
      servers
          .properties()
          .forEach((name, value) -> chosen.merge(name, value, (own, added) -> own + "," + added));
    }
    try (servers;
        Deployment shop = new Deployment(directory, front, chosen, progress);
        Incidents incidents = new Incidents(shop, servers.collectors())) {
      if (split) {
        shop.startSplit();
      } else {
        shop.startOne();
      }
      if (observe) {
        servers.watch(shop.logs(), shop.metrics());
      }
      progress.accept("ready");
      System.out.printf(
          """

          The shop:  %s
          Log in as  ann@shop.example with ann-password, or admin@shop.example with admin-password
          Its mails: %s
          Its logs:  %s
          %s
          """,
          shop.url(),
          shop.standIns().url(),
          shop.logs(),
          (observe ? servers.describe() + "\n" : "") + Commands.HELP + "\n" + Incidents.HELP);
      BufferedReader console = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = console.readLine(); line != null; line = console.readLine()) {
        if (line.strip().equals("quit")) {
          return 0;
        }
        System.out.println(incidents.run(line));
      }
      new CountDownLatch(1).await(); // Without a console, a signal ends the shop.
      return 0;
    } catch (IllegalStateException | ChildProcessException | IOException e) {
      System.err.println("The shop cannot start: " + e.getMessage());
      return 1;
    }
  }
}
