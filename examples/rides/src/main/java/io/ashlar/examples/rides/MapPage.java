package io.ashlar.examples.rides;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Assets;
import io.ashlar.examples.launcher.Node;
import io.javalin.Javalin;
import io.javalin.http.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Serves the live map on loopback. It asks each node about a different place. */
final class MapPage implements Node {
  private static final double SHOWN_METRES = 4_000;
  private static final double SEARCH_DISTANCE_METRES = 2_600;

  /**
   * The drivers are triples of latitude, longitude and 1 if free. The view of a node that does not
   * respond is null.
   */
  record State(
      Place center,
      int fleet,
      List<double[]> drivers,
      List<Dispatch.@Nullable View> views,
      Riders.Counts counts,
      int doubleBookings) {}

  private final City city;
  private final Javalin http;

  MapPage(City city) {
    this.city = city;
    http =
        Javalin.create(
                config -> {
                  config.startup.showJavalinBanner = false;
                  config.startup.showOldJavalinVersionWarning = false;
                  config.routes.get("/", MapPage::page);
                  Assets.TYPES.forEach((name, type) ->
                      config.routes.get(
                          "/assets/" + name,
                          context -> context.contentType(type).result(Assets.open(name))));
                  config.routes.get("/state", this::state);
                })
            .start("127.0.0.1", city.port);
  }

  private static void page(Context context) {
    context
        .contentType("text/html; charset=utf-8")
        .result(requireNonNull(MapPage.class.getResourceAsStream("map.html")));
  }

  private void state(Context context) {
    double north = metres(context, "north");
    double east = metres(context, "east");
    List<CompletableFuture<Dispatch.View>> calls = new ArrayList<>();
    for (Dispatch node : city.nodes) {
      Place place = Fleet.CENTER.moved(north, east + (calls.size() - 1) * SEARCH_DISTANCE_METRES);
      calls.add(node.view(place).orTimeout(1, TimeUnit.SECONDS));
    }
    List<double[]> drivers = new ArrayList<>();
    for (Locations.Position driver : city.fleet.around(SHOWN_METRES)) {
      Place place = driver.place();
      drivers.add(new double[] {place.latitude(), place.longitude(), driver.isFree() ? 1 : 0});
    }
    List<Dispatch.@Nullable View> views = new ArrayList<>();
    calls.forEach(call -> views.add(call.handle((view, failure) -> view).join()));
    Fleet fleet = city.fleet;
    context.json(
        new State(
            Fleet.CENTER,
            fleet.size(),
            drivers,
            views,
            city.riders.counts(),
            fleet.doubleBookings()));
  }

  private static double metres(Context context, String name) {
    return context
        .queryParamAsClass(name, Double.class)
        .check(value -> value == null || Math.abs(value) <= SHOWN_METRES, "must be within 4,000 m")
        .getOrDefault(0.0);
  }

  @Override
  public void close() {
    http.stop();
  }
}
