package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The cases of the HTTP proxy, beside nginx, HAProxy and Caddy. */
public final class ProxySuite {
  private static final String NAME = "proxy";

  private ProxySuite() {}

  /** The suite, with the version of ours that is on the class path of its forks. */
  public static Suite suite(Versions versions) {
    Contender ours =
        new Contender(
            Subject.ours(
                "ashlar", "Ashlar", versions.of(NAME, "ashlar", "ashlar-loadbalancer-proxy")),
            ProxyProgram.ASHLAR.name(),
            "ashlar");
    List<Contender> all =
        List.of(
            ours,
            peer(ProxyProgram.NGINX, "nginx"),
            peer(ProxyProgram.HAPROXY, "HAProxy"),
            peer(ProxyProgram.CADDY, "Caddy"));
    List<Case> cases =
        List.of(
            counted(
                "steady",
                "GET of 13 bytes on 64 connections: CPU time and rate of a closed loop, then the"
                    + " latency at 10,000 requests/s from their intended start",
                SteadyLoad.class,
                List.of(
                    Metric.lowerIsBetter(SteadyLoad.CPU, "us/request"),
                    Metric.higherIsBetter(SteadyLoad.RATE, "requests/s"),
                    Metric.lowerIsBetter(SteadyLoad.P99, "us")),
                all),
            counted(
                "first-seconds",
                "latency within 3 s of the first request, at 2,000 requests/s from their intended"
                    + " start; time until this first request",
                FirstSeconds.class,
                List.of(
                    Metric.lowerIsBetter(FirstSeconds.P99, "ms"),
                    Metric.lowerIsBetter(FirstSeconds.START, "s")),
                all),
            counted(
                "allocation",
                "heap memory for a request on 64 connections",
                RequestAllocation.class,
                List.of(Metric.lowerIsBetter(RequestAllocation.ALLOCATION, "B/request").asExact()),
                List.of(ours)));
    return new Suite(
        NAME, "the HTTP proxy beside others, one server behind each", cases, "steady", Set.of());
  }

  private static Contender peer(ProxyProgram program, String title) {
    String name = program.name().toLowerCase(Locale.ROOT);
    return new Contender(
        Subject.peer(name, title, program.version()),
        program.name(),
        "",
        program.before(0).missing());
  }

  private static Case counted(
      String name,
      String title,
      Class<? extends Counting> counting,
      List<Metric> metrics,
      List<Contender> contenders) {
    return new CountCase(
        NAME,
        name,
        title,
        counting.getName(),
        ProxyConformance.class.getName(),
        "fork",
        List.of(),
        metrics,
        contenders);
  }
}
