package io.ashlar.examples.simulators.overload;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Simulates a service that is overloaded for a while, and shows whether its clients recover.
 *
 * <pre>{@code
 * OverloadRun run =
 *     OverloadSimulation.run(
 *         OverloadScenario.ofDefaults(11),
 *         world -> {
 *           Retry retry =
 *               Retry.builder()
 *                   .ticker(world.ticker())
 *                   .scheduler(world.scheduler())
 *                   .random(world.random())
 *                   .build();
 *           return retry::callAsync;
 *         });
 * }</pre>
 *
 * <h2>The model</h2>
 *
 * A fixed number of workers with one queue, first in, first out, and exponential service times.
 * Requests arrive at random. The service also processes requests whose client has given up, because
 * it cannot know that. Many real services behave in this way, and it has the worst consequences. If
 * clients wait for half a second, a backlog of half a second makes every response too late, so all
 * work is wasted. If failed requests are retried, the backlog never shrinks. The surge has ended,
 * but the retries keep the service overloaded: a <em>metastable</em> failure (Bronson, Aghayev,
 * Charapko and Zhu, Metastable Failures in Distributed Systems, HotOS 2021; Huang et al.,
 * Metastable Failures in the Wild, OSDI 2022).
 *
 * <h2>What is real</h2>
 *
 * The policies are real: a {@link Client} uses the classes of the resilience module with the clock,
 * timers and random numbers of a {@link World}. So the results apply to these objects and not to a
 * model of them. The simulation has no networks, no dependencies between services, no garbage
 * collection, and no queue that sheds load.
 *
 * <p>A run only depends on its scenario: the same seed gives the same numbers on every JDK.
 * Arrivals and service times have separate random generators, so two clients have the same
 * arrivals. Runs in the calling thread.
 */
public final class OverloadSimulation {
  private static final long SECOND = 1_000_000_000;
  private static final String RESPONSE = "served";

  /**
   * How long the simulation continues after the scenario, so that the last requests can complete.
   */
  private static final int DRAIN_SECONDS = 30;

  /**
   * A pending response that can be cancelled cheaply. In an overload, most responses are cancelled
   * and remain in the queue.
   */
  private static final class Response extends CompletableFuture<String> {
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      completeExceptionally(new StacklessCancellation());
      return isCancelled();
    }
  }

  /** An exception without a stack trace. */
  private static final class StacklessCancellation extends CancellationException {
    private static final long serialVersionUID = 1;

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // writes no field
    public Throwable fillInStackTrace() {
      return this;
    }
  }

  private final OverloadScenario scenario;
  private final VirtualScheduler time = new VirtualScheduler();
  private final ArrayDeque<Response> queue = new ArrayDeque<>();
  private final Chance arrivals;
  private final Chance serviceTimes;
  private final Client client;
  private final OverloadRun.Counts counts;
  private int busy;

  private OverloadSimulation(
      OverloadScenario scenario, Function<? super World, ? extends Client> newClient) {
    this.scenario = scenario;
    this.arrivals = Chance.of(scenario.seed(), 1);
    this.serviceTimes = Chance.of(scenario.seed(), 2);
    this.counts = new OverloadRun.Counts(scenario.seconds());
    this.client = newClient.apply(new World(time, time, Chance.of(scenario.seed(), 3)));
  }

  /**
   * Runs a simulation.
   *
   * @param scenario the scenario
   * @param newClient creates the client with the clock, timers and random numbers of the world
   * @return the result
   */
  public static OverloadRun run(
      OverloadScenario scenario, Function<? super World, ? extends Client> newClient) {
    Objects.requireNonNull(scenario, "scenario");
    Objects.requireNonNull(newClient, "newClient");
    OverloadSimulation simulation = new OverloadSimulation(scenario, newClient);
    simulation.time.after(0, simulation::arrive);
    simulation.time.runUntil((scenario.seconds() + DRAIN_SECONDS) * SECOND);
    return new OverloadRun(scenario, simulation.counts);
  }

  private int second() {
    return (int) (time.getAsLong() / SECOND);
  }

  private void arrive() {
    int second = second();
    count(counts.requests, second);
    client
        .call(() -> attempt(second))
        .handle((response, failure) -> {
          if (failure == null) {
            count(counts.good, second);
          }
          return true;
        });
    double rate = scenario.demand().at(time.getAsLong()) * scenario.service().capacityPerSecond();
    time.after((long) (arrivals.nextExponential() * SECOND / rate), this::arrive);
  }

  private CompletionStage<String> attempt(int requestSecond) {
    count(counts.attempts, requestSecond);
    count(counts.sent, second());
    Response response = new Response();
    queue.add(response);
    work();
    return response;
  }

  /** Adds one to the count of a second, unless the second is after the end of the scenario. */
  private static void count(int[] counted, int second) {
    if (second < counted.length) {
      counted[second]++;
    }
  }

  private void work() {
    while (busy < scenario.service().workers() && !queue.isEmpty()) {
      Response next = queue.remove();
      busy++;
      double took = serviceTimes.nextExponential() * scenario.service().meanTime().toNanos();
      time.after((long) took, () -> served(next));
    }
  }

  private void served(Response response) {
    busy--;
    response.complete(RESPONSE);
    work();
  }
}
