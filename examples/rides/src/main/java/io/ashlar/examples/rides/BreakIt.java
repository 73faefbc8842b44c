package io.ashlar.examples.rides;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.rpc.RpcException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Ends a concert, and suspends a matching node while its offers are open. */
final class BreakIt {
  /**
   * The counts of a run.
   *
   * @param fenced the offers and assignments that were rejected because their lease had expired
   * @param doubleBookings the riders who found another rider in their car, since the start
   */
  record Result(
      int visitors,
      long rides,
      double maxPriceFactor,
      long retries,
      long fenced,
      int doubleBookings) {}

  private BreakIt() {}

  static Result run(City city, Launcher launcher, Settings settings, Consumer<String> progress) {
    launcher.requireAlive(City.NAMES);
    int visitors = settings.number("VISITORS", 600, 10_000);
    Duration pause = settings.seconds("SUSPEND_SECONDS", 10);
    String victim = City.NAMES.get(0);
    Dispatch node = city.nodes.getFirst();
    // After a node has failed, the riders' client avoids it for a while, even if it has restarted.
    progress.accept("waiting until riders call " + victim);
    Waits.until(victim + " makes offers", () -> hasOpenOffers(node));
    long retries = city.riders.counts().retries();
    long fenced = city.nodes.get(0).fenced();

    progress.accept("a concert ends: " + visitors + " riders in one cell");
    List<CompletableFuture<Dispatch.Decision>> decisions = city.endConcert(visitors);
    Waits.until("the first rides begin", () -> decided(decisions) >= visitors / 5);
    Waits.until(victim + " makes offers", () -> hasOpenOffers(node));
    if (launcher.mode() == Launcher.Mode.PROCESSES) {
      progress.accept(victim + " is suspended");
      launcher.suspend(victim);
      Waits.sleep(pause);
      launcher.resume(victim);
      progress.accept(victim + " resumes; " + decided(decisions) + " requests are decided");
    } else {
      progress.accept(victim + " restarts, because only a process can be suspended");
      launcher.kill(victim);
      launcher.restart(victim);
      fenced = 0;
    }
    Waits.until("all requests are decided", () -> decided(decisions) == visitors);
    Waits.until(victim + " reaches the ledger again", () -> reachesLedger(city));

    List<Dispatch.Decision> all = decisions.stream().map(CompletableFuture::join).toList();
    return new Result(
        visitors,
        all.stream().filter(Dispatch.Decision::isRide).count(),
        all.stream().mapToDouble(Dispatch.Decision::priceFactor).max().orElseThrow(),
        city.riders.counts().retries() - retries,
        city.nodes.get(0).fenced() - fenced,
        city.fleet.doubleBookings());
  }

  private static boolean hasOpenOffers(Dispatch node) {
    try {
      return node.openOffers() > 0;
    } catch (RpcException notConnectedYet) {
      return false;
    }
  }

  private static long decided(List<CompletableFuture<Dispatch.Decision>> decisions) {
    return decisions.stream().filter(CompletableFuture::isDone).count();
  }

  private static boolean reachesLedger(City city) {
    Dispatch.Request none = new Dispatch.Request(0, 0, Fleet.CENTER);
    try {
      city.nodes.get(0).finish(new Dispatch.Decision(none, Dispatch.Decision.NO_DRIVER, 1)).join();
      return true;
    } catch (CompletionException e) {
      return false;
    }
  }
}
