package io.ashlar.benchmarks.harness.redis;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Conditions;
import io.ashlar.benchmarks.harness.Measurement;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Round;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.testkit.redis.RedisServer;
import java.util.List;
import java.util.Optional;

/**
 * A case that needs a Redis server on this machine.
 *
 * @param measured the case to run if there is one
 */
public record WithRedis(Case measured) implements Case {
  @Override
  public Optional<String> missing() {
    return RedisServer.missing();
  }

  @Override
  public String suite() {
    return measured.suite();
  }

  @Override
  public String name() {
    return measured.name();
  }

  @Override
  public String title() {
    return measured.title();
  }

  @Override
  public List<Subject> subjects() {
    return measured.subjects();
  }

  @Override
  public List<Metric> metrics() {
    return measured.metrics();
  }

  @Override
  public Conditions prepare(List<Subject> planned, Session session) throws InterruptedException {
    return measured.prepare(planned, session);
  }

  @Override
  public Measurement measure(Subject subject, Round round) throws InterruptedException {
    return measured.measure(subject, round);
  }
}
