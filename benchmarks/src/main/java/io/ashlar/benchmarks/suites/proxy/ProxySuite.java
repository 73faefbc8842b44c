package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.benchmarks.harness.load.ExternalServer;
import io.ashlar.benchmarks.suites.site.SiteConformance;
import io.ashlar.benchmarks.suites.site.SiteLoad;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The cases of the HTTP proxy, compared with nginx, HAProxy and Caddy. */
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
                List.of(ours)),
            site(all.subList(0, 3)));
    return new Suite(
        NAME,
        "the HTTP proxy compared with others, one server behind each",
        cases,
        "steady",
        Set.of());
  }

  /** This case also needs nginx as the server, and two load generators. */
  private static Case site(List<Contender> contenders) {
    Optional<String> missingTool =
        Stream.of("nginx nginx", "wrk wrk", "h2load nghttp2-client")
            .map(tool -> tool.split(" ", -1))
            .flatMap(tool ->
                new ExternalServer(tool[0], tool[1], (folder, port) -> List.of())
                    .missing().stream())
            .findFirst();
    return new CountCase(
        NAME,
        "site",
        "wrk and h2load with 64 concurrent requests: 13 bytes, a browser's headers with 16 KiB, TLS 1.3, HTTP/2; then the resident memory",
        SiteLoad.class.getName(),
        SiteConformance.class.getName(),
        "fork",
        List.of(),
        List.of(
            Metric.higherIsBetter(SiteLoad.SMALL, "requests/s"),
            Metric.higherIsBetter(SiteLoad.BROWSER, "requests/s"),
            Metric.higherIsBetter(SiteLoad.TLS, "requests/s"),
            Metric.higherIsBetter(SiteLoad.HTTP2, "requests/s"),
            Metric.lowerIsBetter(SiteLoad.MEMORY, "MiB")),
        contenders.stream()
            .map(contender ->
                new Contender(
                    contender.subject(),
                    contender.adapter(),
                    contender.library(),
                    missingTool.or(contender::missing)))
            .toList());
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
