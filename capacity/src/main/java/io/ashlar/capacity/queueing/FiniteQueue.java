package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.Seconds;
import java.time.Duration;

/**
 * M/M/c/K: a bounded queue. An arrival that finds it full is rejected.
 *
 * <p>State probabilities are computed as weights, relative to the state in which all servers are
 * busy and no request waits. The states without a waiting request have a total weight of {@code 1 /
 * B}, where B is Erlang's blocking probability. Each additional waiting request multiplies the
 * weight by {@code r = load / servers}. Above {@code r = 1} all weights are taken relative to the
 * full queue instead, so that none overflows.
 */
public final class FiniteQueue implements QueueModel {
  private final double arrivals;
  private final double service;
  private final int servers;
  private final double lossProbability;
  private final double served;
  private final double meanQueue;

  FiniteQueue(double arrivals, double service, int servers, int capacity) {
    ArgumentChecks.servers(servers, 1);
    Checks.count("capacity", capacity, servers, ArgumentChecks.MAX_SIZE);
    this.arrivals = Checks.positive("arrivals", arrivals);
    this.service = Checks.positive("service", service);
    this.servers = servers;
    double load = arrivals / service;
    double ratio = load / servers;
    int slots = capacity - servers;
    // The total weight of the states in which a server is idle, which equals 1 / B - 1.
    double idleServerWeight = 1 / (ratio * Erlang.blocking(servers - 1, load));
    boolean weightsFall = ratio <= 1;
    double step = weightsFall ? ratio : 1 / ratio;
    // Sums over the queue lengths, from the most probable one (weight 1) to the least probable.
    double weight = 1;
    double lighterWeights = 0;
    double queued = weightsFall ? 0 : slots;
    for (int i = 1; i <= slots && weight > 0; i++) {
      weight = weight < Double.MIN_NORMAL ? 0 : weight * step;
      lighterWeights += weight;
      queued += weight * (weightsFall ? i : slots - i);
    }
    double otherWeights =
        lighterWeights + (weightsFall ? idleServerWeight : idleServerWeight * weight);
    double total = 1 + otherWeights;
    this.lossProbability = (weightsFall ? weight : 1) / total;
    // Under a heavy overload, 1 - lossProbability would have no digits left.
    this.served = this.arrivals * (weightsFall ? 1 - lossProbability : otherWeights / total);
    this.meanQueue = queued / total;
  }

  /** {@return the probability that an arrival is rejected} */
  public double lossProbability() {
    return lossProbability;
  }

  @Override
  public Rate throughput() {
    return Rate.perSecond(served);
  }

  @Override
  public double utilization() {
    return Math.min(1, served / (service * servers));
  }

  @Override
  public Duration meanWait() {
    return Seconds.toDuration(meanQueue / served);
  }

  @Override
  public Duration meanResponse() {
    return Seconds.toDuration(meanQueue / served + 1 / service);
  }

  @Override
  public double meanInSystem() {
    return meanQueue + served / service;
  }

  @Override
  public String toString() {
    return "M/M/%s/K with %s, of which %s are rejected"
        .formatted(servers, Rate.perSecond(arrivals), new Percent(lossProbability));
  }
}
