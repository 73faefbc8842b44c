package io.ashlar.benchmarks.suites.loadbalancer;

import com.netflix.loadbalancer.BaseLoadBalancer;
import com.netflix.loadbalancer.RoundRobinRule;
import com.netflix.loadbalancer.Server;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Ribbon's round robin over servers that are up, without pings. */
public final class RibbonRoundRobin implements Balancing {
  @Override
  public Supplier<Object> among(int endpoints) {
    BaseLoadBalancer balancer = new BaseLoadBalancer();
    balancer.setRule(new RoundRobinRule());
    List<Server> servers =
        IntStream.range(0, endpoints).mapToObj(i -> new Server("10.0.0." + i, 8080)).toList();
    balancer.addServers(servers);
    return () -> balancer.chooseServer(null);
  }
}
