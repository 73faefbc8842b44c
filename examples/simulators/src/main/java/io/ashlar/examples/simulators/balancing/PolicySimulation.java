package io.ashlar.examples.simulators.balancing;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.Lease;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.NoEndpointException;
import io.ashlar.loadbalancer.policy.LoadProbe;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.resilience.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Simulates a scenario. The load is open-loop: calls arrive whether or not the earlier ones have
 * ended, and each goes to a random balancer. Each balancer sees only its own calls. The more
 * balancers there are, the less each one knows about the load on the servers.
 *
 * <p>It uses one thread, virtual time, and random numbers from the seed.
 */
final class PolicySimulation {
  private static final long PROBE_NANOS = 500_000;

  private final Scenario scenario;
  private final PolicyRun run;
  private final VirtualTime time = new VirtualTime();
  private final SplittableRandom random;
  private final List<Server> servers = new ArrayList<>();
  private final List<LoadBalancer> balancers = new ArrayList<>();

  /** The running calls. Their order is fixed, so that a seed always gives the same result. */
  private final Set<Request> inFlight = new LinkedHashSet<>();

  /** A running call. */
  private final class Request implements Server.Call {
    private final Lease lease;
    private final long startNanos = time.getAsLong();

    Request(Lease lease) {
      this.lease = lease;
    }

    @Override
    public void done(boolean success) {
      lease.close(success ? Outcome.SUCCESS : Outcome.FAILURE);
      inFlight.remove(this);
      run.recordEnd(startNanos, time.getAsLong(), success);
    }
  }

  /** Sets the options of a balancer. */
  @FunctionalInterface
  interface Setup {
    /**
     * Sets the options to be examined.
     *
     * @param options a builder with endpoints, ticker and random numbers
     * @param probe asks a server for its load, which takes half a millisecond
     * @return the same builder
     */
    LoadBalancerBuilder options(LoadBalancerBuilder options, LoadProbe probe);
  }

  private PolicySimulation(Scenario scenario, Contender contender) {
    this.scenario = scenario;
    this.run = new PolicyRun(scenario);
    this.random = new SplittableRandom(scenario.seed());
    for (ServerModel model : scenario.servers()) {
      servers.add(new Server(model, time, random.split()));
    }
    for (int i = 0; i < scenario.balancers(); i++) {
      SplittableRandom own = random.split();
      LoadBalancerBuilder options =
          LoadBalancer.builder()
              .source(EndpointSource.fixed(endpoints(servers.size())))
              .ticker(time)
              .random(() -> own);
      balancers.add(contender.options(options, this).build());
    }
  }

  /**
   * Sets the options of a balancer that may use the state of the simulation, as the oracle does.
   */
  private interface Contender {
    LoadBalancerBuilder options(LoadBalancerBuilder options, PolicySimulation simulation);
  }

  private void probe(Endpoint endpoint, Consumer<LoadReport> callback) {
    LoadReport report = servers.get(endpoint.port()).report();
    time.after(PROBE_NANOS, () -> callback.accept(report));
  }

  /** Uses the index of a server as its port. */
  private static List<Endpoint> endpoints(int count) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      endpoints.add(Endpoint.of("server-" + index, "simulated", index));
    }
    return endpoints;
  }

  /**
   * Simulates a scenario.
   *
   * @param seeds the number of simulations, each with the next seed
   * @param setup sets the options of each balancer
   * @return the sum of all simulations
   */
  public static PolicyRun run(Scenario scenario, int seeds, Setup setup) {
    return simulate(
        scenario, seeds, (options, simulation) -> setup.options(options, simulation::probe));
  }

  /**
   * Simulates a scenario with a policy that knows the queue and the speed of each server. No real
   * policy can be better.
   *
   * @param seeds the number of simulations, each with the next seed
   * @return the sum of all simulations
   */
  public static PolicyRun oracle(Scenario scenario, int seeds) {
    return simulate(
        scenario,
        seeds,
        (options, simulation) ->
            options.policy(context -> new Oracle(simulation.servers, context)));
  }

  private static PolicyRun simulate(Scenario scenario, int seeds, Contender contender) {
    if (seeds < 1) {
      throw new IllegalArgumentException("seeds=" + seeds + ", must be >= 1");
    }
    PolicyRun all = new PolicyRun(scenario);
    LongStream.range(scenario.seed(), scenario.seed() + seeds)
        .parallel()
        .mapToObj(seed -> new PolicySimulation(scenario.withSeed(seed), contender).simulate())
        .toList()
        .forEach(all::add);
    return all;
  }

  private PolicyRun simulate() {
    time.after(0, this::arrive);
    time.runUntil(scenario.warmUp().toNanos());
    long[] before = busyNanos();
    time.runUntil(scenario.end().toNanos());
    long[] busy = busyNanos();
    for (int server = 0; server < busy.length; server++) {
      busy[server] -= before[server];
    }
    run.finishSimulation(busy);
    inFlight.forEach(request -> run.recordEnd(request.startNanos, time.getAsLong(), true));
    return run;
  }

  private long[] busyNanos() {
    return servers.stream().mapToLong(Server::busyNanos).toArray();
  }

  private void arrive() {
    time.after((long) (scenario.gapNanos() * scenario.arrivals().gap(random)), this::arrive);
    LoadBalancer balancer = balancers.get(random.nextInt(balancers.size()));
    long key = random.nextLong();
    try {
      Request request = new Request(balancer.lease(key));
      int server = request.lease.endpoint().port();
      inFlight.add(request);
      run.recordSent(server, time.getAsLong());
      servers.get(server).receive(request);
    } catch (NoEndpointException e) {
      run.recordEnd(time.getAsLong(), time.getAsLong(), false);
    }
  }
}
