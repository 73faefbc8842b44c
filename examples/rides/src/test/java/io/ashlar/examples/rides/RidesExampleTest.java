package io.ashlar.examples.rides;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Chromium;
import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A small city whose concert ends while a matching node fails. */
@Timeout(300)
class RidesExampleTest {
  private static Settings small() {
    return Settings.none()
        .with("PORT", FreePorts.nextRange(City.PORTS))
        .with("TIMEOUT_SECONDS", 60)
        .with("DRIVERS", 2_000)
        .with("VISITORS", 300)
        .with("THINK_SECONDS", 0.05)
        .with("TRIP_SECONDS", 1);
  }

  @Test
  void noDriverGetsTwoRidesWhileANodeRestarts() throws Exception {
    Settings settings = small().with("MODE", "threads");
    try (Launcher launcher = new Launcher(settings);
        City city = new City(launcher, settings)) {
      BreakIt.Result result = BreakIt.run(city, launcher, settings, line -> {});

      assertThat(result.rides()).isGreaterThan(150);
      assertThat(result.doubleBookings()).isZero();
      assertThat(result.maxPriceFactor()).isGreaterThan(1);
    }
  }

  @Test
  @Tag("long")
  void restartedNodeHasTheSameSurgePricesAsTheOthers() throws Exception {
    Settings settings = small().with("MODE", "threads");
    try (Launcher launcher = new Launcher(settings);
        City city = new City(launcher, settings)) {
      city.endConcert(300).forEach(CompletableFuture::join);

      launcher.kill("n1");
      launcher.restart("n1");

      eventually(() ->
          assertThat(surges(city, 0))
              .isNotEmpty()
              .hasSameElementsAs(surges(city, 1))
              .hasSameElementsAs(surges(city, 2)));
    }
  }

  private static List<Prices.Surge> surges(City city, int node) {
    CompletableFuture<Dispatch.View> view = city.nodes.get(node).view(Fleet.CENTER);
    assertThat(view).succeedsWithin(Duration.ofMinutes(1));
    return view.join().surges();
  }

  @Test
  @Tag("long")
  void commandThatNeedsAStoppedNodeNamesIt() {
    String printed =
        Console.script(
            Demo::start,
            small().with("MODE", "threads"),
            "kill n2",
            "measure",
            "break",
            "concert",
            "kill n1",
            "concert");

    assertThat(printed)
        .containsSubsequence(
            "error: n2 is down; type start n2",
            "error: n2 is down; type start n2",
            "600 riders request a ride",
            "error: n1 is down; type start n1");
  }

  /** The lease is the subject here: it expires during the suspension. */
  @Test
  @Tag("long")
  void noDriverGetsTwoRidesWhileAProcessIsSuspended() {
    Settings settings =
        small()
            .with("LEASE_SECONDS", 1)
            .with("SUSPEND_SECONDS", Tier.select(4, 4, 10))
            .with("MEASURE_SECONDS", 0.05);
    List<String> maps = new ArrayList<>();
    Console.Example withMap =
        (console, launcher, given) -> {
          console.add(
              "map",
              "reads the map",
              args -> "" + maps.add(get(given, "/") + get(given, "/state")));
          return Demo.start(console, launcher, given);
        };

    String printed = Console.script(withMap, settings, "measure", "compare", "break", "map");

    assertThat(printed)
        .contains("n1 is suspended", "drivers with two rides: 0", "positions/s", "QUADTREE")
        .containsPattern("rides: [123]\\d\\d of 300")
        .doesNotContain("error:");
    assertThat(maps.get(0)).contains("<canvas", "\"fleet\":2000", "\"doubleBookings\":0");
  }

  @Test
  @Tag("long")
  void nodeThatHasJustRestartedIsSuspendedWithOpenOffers() {
    Settings settings =
        small().with("LEASE_SECONDS", 3).with("THINK_SECONDS", 1).with("SUSPEND_SECONDS", 8);

    String printed =
        Console.script(Demo::start, settings, "concert", "kill n1", "start n1", "break");

    assertThat(printed).containsPattern("rejected by their fencing token: [1-9]");
  }

  @Test
  @Tag("soak")
  void mapShowsTheCityInABrowser(@TempDir Path profile) throws IOException {
    Settings settings = small().with("MODE", "threads");
    try (Chromium browser = new Chromium(profile);
        Launcher launcher = new Launcher(settings);
        City city = new City(launcher, settings)) {
      MapPage map = new MapPage(city);
      try (map) {
        city.endConcert(300).forEach(CompletableFuture::join);
        browser.resize(320, 800); // The labels take their size when the map is drawn.
        browser.open(URI.create("http://127.0.0.1:" + city.port), "2,000 drivers");
        browser.inspect("map");
      }

      browser.awaitText("The example cannot be reached.");
    }
  }

  private static String get(Settings settings, String path) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + settings.port(1) + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
