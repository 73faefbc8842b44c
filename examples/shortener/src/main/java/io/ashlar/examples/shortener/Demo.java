package io.ashlar.examples.shortener;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.NodeMain;
import io.ashlar.examples.launcher.Settings;
import java.io.IOException;

/** Starts the whole service with a prompt, or one of its processes for a separate host. */
public final class Demo {
  private Demo() {}

  /**
   * Runs the example.
   *
   * @param arguments {@code instance}, {@code gateway}, {@code swap OLD NAME=HOST:PORT}, or those
   *     of {@link Console#launch}
   */
  public static void main(String[] arguments) {
    switch (arguments.length == 0 ? "" : arguments[0]) {
      case "instance" -> NodeMain.run(Instance.class);
      case "gateway" -> NodeMain.run(Gateway.class);
      case "swap" -> Console.launch(Demo::administer, arguments);
      default -> Console.launch(Demo::start, arguments);
    }
  }

  private static Node administer(Console console, Launcher launcher, Settings settings) {
    console.add(
        "swap OLD NAME=HOST:PORT",
        "exchanges a member of the cluster in EXAMPLE_MEMBERS",
        args -> {
          Deployment.replace(settings, args.get(0), args.get(1));
          return args.get(1) + " has replaced " + args.get(0);
        });
    return () -> {};
  }

  static Node start(Console console, Launcher launcher, Settings settings) throws IOException {
    Deployment deployment = new Deployment(launcher, settings);
    console.print("The shortener is ready: " + deployment.url());
    console.print("Try: curl -d https://example.org " + deployment.url() + "/links");
    console.add(
        "replace NODE",
        "starts a new instance in place of another one",
        args -> deployment.replace(args.get(0)) + " has replaced " + args.get(0));
    console.add(
        "break",
        "kills an instance and adds a new one under load",
        args -> report(new BreakIt(deployment).run(launcher, settings, console::print)));
    return deployment;
  }

  private static String report(BreakIt.Result result) {
    if (result.lostLinks() > 0 || result.failedRedirects() > 0) {
      throw new IllegalStateException("not every link has worked: " + result);
    }
    return "links: %,d created, %d lost; %d creations failed%nredirects: %,d, %d failed, %d retried; %,d counted"
        .formatted(
            result.links(),
            result.lostLinks(),
            result.failedCreations(),
            result.redirects(),
            result.failedRedirects(),
            result.retries(),
            result.countedClicks());
  }
}
