package io.ashlar.examples.shop;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.shop.launch.BreakIt;
import io.ashlar.examples.shop.launch.Deployment;
import io.ashlar.examples.shop.launch.Incidents;
import io.ashlar.examples.shop.observe.Observatory;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Starts the shop with a prompt. {@code usage.txt} explains the options. */
public final class Demo {
  private final Map<String, String> properties = new LinkedHashMap<>();
  private Deployment.Layout layout = Deployment.Layout.ONE;
  private boolean isObserved;

  private Demo() {}

  /** Runs the example. Arguments other than options are those of {@link Console#launch}. */
  public static void main(String[] arguments) {
    Demo demo = new Demo();
    Stream.of(arguments).filter(word -> word.startsWith("-")).forEach(demo::addOption);
    boolean isOne = demo.layout == Deployment.Layout.ONE;
    Path data = Path.of(System.getProperty("example.home", "."), "data", isOne ? "one" : "split");
    Settings settings =
        Settings.ofEnvironment()
            .withDefault("DIRECTORY", data)
            .withDefault("PORT", isOne ? 8080 : 8443)
            .withDefault("TIMEOUT_SECONDS", Deployment.TIMEOUT_SECONDS);
    Console.launch(
        demo::start,
        settings,
        Stream.of(arguments).filter(word -> !word.startsWith("-")).toArray(String[]::new));
  }

  private void addOption(String option) {
    switch (option) {
      case "--split" -> layout = layout == Deployment.Layout.ONE ? Deployment.Layout.SPLIT : layout;
      case "--replicated" -> layout = Deployment.Layout.REPLICATED;
      case "--observe" -> isObserved = true;
      default -> {
        if (!option.matches("--[\\w-]+\\.[^=]+=.*")) {
          System.err.println("error: unknown option " + option + "; see --help");
          System.exit(2);
        }
        String[] parts = option.substring(2).split("=", 2);
        properties.put(parts[0], parts[1]);
      }
    }
  }

  private Node start(Console console, Launcher launcher, Settings settings) throws Exception {
    Observatory servers = new Observatory(launcher.directory().resolve("observe"), FreePorts::next);
    if (isObserved) {
      servers.start(console::print);
      servers
          .properties()
          .forEach(
              (name, value) -> properties.merge(name, value, (own, added) -> own + "," + added));
    }
    Deployment shop = new Deployment(launcher, settings, properties, console::print);
    shop.start(layout);
    if (isObserved) {
      servers.watch(shop.logs(), shop.metrics());
      console.print(servers.describe());
    }
    console.print("The shop:  " + shop.url());
    console.print(
        "Log in as  ann@shop.example with ann-password, or admin@shop.example with admin-password");
    console.print("Its mails: " + shop.standIns().url());
    console.print("Its logs:  " + shop.logs());
    Incidents incidents = new Incidents(shop, servers.collectors());
    addCommands(console, shop, incidents);
    return () -> {
      try (servers;
          shop) {
        incidents.close();
      } catch (Exception e) {
        console.print("error: " + Console.explain(e));
      }
    };
  }

  private static void addCommands(Console console, Deployment shop, Incidents incidents) {
    console.add(
        "break [NODE]...",
        "kills these or all services in turn under load, and checks each order",
        names -> BreakIt.run(shop, names.isEmpty() ? shop.services() : names, console::print));
    console.add(
        "promote",
        "promotes the replica of the orders' database",
        args -> {
          shop.promote();
          return shop.ordersPrimary() + " is the primary";
        });
    console.add(
        "load ORDERS_PER_SECOND",
        "starts customers; 0 stops them",
        args -> incidents.load(Integer.parseInt(args.get(0))));
    console.add(
        "incident NAME",
        "begins the incident pool, retries or poison",
        args -> incidents.begin(args.get(0)));
    console.add("resolve", "ends all incidents", args -> incidents.resolve());
    console.add(
        "tokens COUNT FILE",
        "writes the token of an administrator, and those of some customers",
        args ->
            "written " + shop.tokens().write(Integer.parseInt(args.get(0)), Path.of(args.get(1))));
  }
}
