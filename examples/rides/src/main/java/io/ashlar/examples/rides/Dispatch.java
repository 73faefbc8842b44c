package io.ashlar.examples.rides;

import io.ashlar.rpc.Idempotent;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The remote interface of a matching node. */
interface Dispatch {
  /** A rider's request for a ride. A retry has the same id and time. */
  record Request(long id, long millis, Place place) {}

  /** The final response to a request. */
  record Decision(Request request, int driver, double priceFactor) {
    static final int NO_DRIVER = -1;

    boolean isRide() {
      return driver != NO_DRIVER;
    }
  }

  /** A search and the prices as one node sees them, for the map. */
  record View(
      String index,
      Place center,
      double metres,
      List<List<Place>> cells,
      List<Locations.Nearby> nearest,
      List<Prices.Surge> surges) {}

  /** Applies positions, and returns how many were accepted. Outdated reports are dropped. */
  CompletableFuture<Integer> report(List<Locations.Position> positions);

  /** Returns the five nearest free drivers. */
  @Idempotent
  CompletableFuture<List<Locations.Nearby>> nearest(Place place);

  /** Finds a driver. All nodes return the same decision for the same request. */
  @Idempotent
  CompletableFuture<Decision> request(Request request);

  /** Ends a ride, which frees its driver. */
  @Idempotent
  CompletableFuture<Void> finish(Decision ride);

  /** Returns the cells that a search around a place examines. */
  @Idempotent
  CompletableFuture<View> view(Place place);

  /** Returns the number of offers for which this node awaits the response of a driver. */
  @Idempotent
  int openOffers();

  /** Returns how often this node has acted on a lease that it had lost, and was rejected. */
  @Idempotent
  long fenced();
}
