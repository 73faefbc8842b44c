package io.ashlar.examples.rides;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;

/** Starts the city and its map, with a prompt. */
public final class Demo {
  private Demo() {}

  /** Runs the example. The arguments are those of {@link Console#launch}. */
  public static void main(String[] arguments) {
    Console.launch(Demo::start, arguments);
  }

  static Node start(Console console, Launcher launcher, Settings settings) {
    City city = new City(launcher, settings);
    MapPage map = new MapPage(city);
    console.print("The map is ready: http://localhost:" + city.port);
    console.add(
        "concert",
        "600 riders request a ride in one cell",
        args -> {
          launcher.requireMajority(City.NAMES);
          return city.endConcert(600).size() + " riders request a ride; watch the price on the map";
        });
    console.add(
        "break",
        "ends a concert, and suspends a matching node for ten seconds",
        args -> report(BreakIt.run(city, launcher, settings, console::print)));
    console.add(
        "measure",
        "measures positions per second, and the latency of searches",
        args -> {
          launcher.requireAlive(City.NAMES);
          return Measurements.measure(city, settings.seconds("MEASURE_SECONDS", 3));
        });
    console.add(
        "compare",
        "compares the costs of the indexes",
        args -> Measurements.compare(city.fleet.size()));
    return () -> {
      map.close();
      city.close();
    };
  }

  private static String report(BreakIt.Result result) {
    if (result.doubleBookings() > 0) {
      throw new IllegalStateException("a driver has had two rides at once: " + result);
    }
    return """
    rides: %d of %d, at up to %.1f times the usual price; %d calls were retried
    rejected by their fencing token: %d%s
    drivers with two rides: %d\
    """
        .formatted(
            result.rides(),
            result.visitors(),
            result.maxPriceFactor(),
            result.retries(),
            result.fenced(),
            result.fenced() > 0
                ? ""
                : " (no lease of n1 has expired while a driver accepted its offer)",
            result.doubleBookings());
  }
}
