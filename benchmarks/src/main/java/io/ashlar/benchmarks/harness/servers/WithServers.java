package io.ashlar.benchmarks.harness.servers;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Measurement;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Round;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import java.util.List;

/** A case whose forks are told the addresses of some {@link SharedServers}. */
public record WithServers(SharedServers servers, CountCase work) implements Case {
  public WithServers withFlags(String... flags) {
    return new WithServers(servers, work.withFlags(flags));
  }

  @Override
  public Measurement measure(Subject subject, Round round) throws InterruptedException {
    return work.withFlags(servers.flag(round.session())).measure(subject, round);
  }

  @Override
  public List<Metric> metrics() {
    return work.metrics();
  }

  @Override
  public List<Subject> subjects() {
    return work.subjects();
  }

  @Override
  public String title() {
    return work.title();
  }

  @Override
  public String name() {
    return work.name();
  }

  @Override
  public String suite() {
    return work.suite();
  }
}
