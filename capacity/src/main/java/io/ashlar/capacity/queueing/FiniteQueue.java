package io.ashlar.capacity.queueing;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.text.Seconds;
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
  private final double meanQueue;

  FiniteQueue(double arrivals, double service, int servers, int capacity) {
    ArgumentChecks.atLeast("servers", servers, 1);
    ArgumentChecks.atLeast("capacity", capacity, servers);
    this.arrivals = ArgumentChecks.positive("arrivals", arrivals);
    this.service = ArgumentChecks.positive("service", service);
    this.servers = servers;
    double load = arrivals / service;
    double ratio = load / servers;
    int slots = capacity - servers;
    double free = 1 / Erlang.blocking(servers, load) - 1;

    boolean falling = ratio <= 1;
    double step = falling ? ratio : 1 / ratio;
    double weight = 1;
    double sum = 0;
    double queued = 0;
    double last = 1;
    for (int i = 0; i <= slots; i++) {
      sum += weight;
      queued += weight * (falling ? i : slots - i);
      last = weight;
      weight *= step;
    }
    // `last` is the weight of the state at the far end: the full queue, or that without a queue.
    double total = sum + (falling ? free : free * last);
    this.lossProbability = (falling ? last : 1) / total;
    this.meanQueue = queued / total;
  }

  /** {@return the probability that an arrival is rejected} */
  public double lossProbability() {
    return lossProbability;
  }

  @Override
  public Rate throughput() {
    return Rate.perSecond(served());
  }

  @Override
  public double utilization() {
    return served() / (service * servers);
  }

  @Override
  public Duration meanWait() {
    return Seconds.toDuration(meanQueue / served());
  }

  @Override
  public Duration meanResponse() {
    return Seconds.toDuration(meanQueue / served() + 1 / service);
  }

  @Override
  public double meanInSystem() {
    return meanQueue + served() / service;
  }

  @Override
  public String toString() {
    return "M/M/%s/K with %s, of which %s are rejected"
        .formatted(servers, Rate.perSecond(arrivals), new Percent(lossProbability));
  }

  private double served() {
    return arrivals * (1 - lossProbability);
  }
}
