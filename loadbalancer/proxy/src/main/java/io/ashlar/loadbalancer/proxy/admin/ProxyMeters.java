package io.ashlar.loadbalancer.proxy.admin;

import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.proxy.cluster.Cluster;
import io.ashlar.loadbalancer.proxy.listener.Engine;
import io.ashlar.loadbalancer.proxy.log.AccessLog;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.log.Recorder;
import io.ashlar.loadbalancer.proxy.log.ReloadStats;
import io.ashlar.loadbalancer.proxy.log.RequestStats;
import io.ashlar.network.TlsContext;
import io.ashlar.resilience.meter.MeterSet;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The meters of a proxy in one registry. Each meter has a <i>subject</i> that it measures: the
 * engine, a cluster, a server or a certificate. Meters are added and removed together with their
 * subjects. Thread-safe.
 */
public final class ProxyMeters {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyMeters.class);
  private static final String PREFIX = "ashlar.proxy.";

  /** The trace of the request whose duration this thread is recording, for exemplars. */
  static final ThreadLocal<@Nullable String> SAMPLED_TRACE = new ThreadLocal<>();

  private final Engine engine;
  private final MeterRegistry registry;
  private final Tags tags;

  // Guarded by this object.
  private final Map<Object, MeterSet> bySubject = new HashMap<>();
  private boolean isRemoved;

  /** Creates the meters, which {@link #refresh} registers. */
  public ProxyMeters(Engine engine, MeterRegistry registry, Tags tags) {
    this.engine = engine;
    this.registry = registry;
    this.tags = tags;
  }

  /** Removes the meters of subjects that are gone, and adds the missing ones. */
  public synchronized void refresh() {
    Map<Object, Consumer<MeterSet>> subjects = isRemoved ? Map.of() : subjects();
    try {
      bySubject.forEach((subject, meters) -> {
        if (!subjects.containsKey(subject)) {
          meters.remove();
        }
      });
      bySubject.keySet().retainAll(subjects.keySet());
      subjects.forEach((subject, registration) -> {
        if (!bySubject.containsKey(subject)) {
          MeterSet meters = new MeterSet(registry);
          bySubject.put(subject, meters);
          registration.accept(meters);
        }
      });
    } catch (RuntimeException e) { // The application's registry must not break a reload.
      LOG.warn("Cannot update the meters of the proxy", e);
    }
  }

  /** Removes all meters permanently. */
  public synchronized void remove() {
    isRemoved = true;
    refresh();
  }

  /** Returns the current subjects, each with the action that registers its meters. */
  private Map<Object, Consumer<MeterSet>> subjects() {
    Map<Object, Consumer<MeterSet>> subjects = new HashMap<>();
    subjects.put(engine, meters -> addProxy(new TaggedMeters(meters, tags)));
    for (Cluster cluster : engine.context().router().clusters().values()) {
      Tags clusterTags = tags.and("cluster", cluster.name());
      subjects.put(cluster, meters -> addCluster(new TaggedMeters(meters, clusterTags), cluster));
      for (Member member : cluster.balancer().snapshot().members()) {
        subjects.put(
            member,
            meters ->
                addServer(
                    new TaggedMeters(meters, clusterTags).with("endpoint", member.endpoint().id()),
                    member));
      }
    }
    Map<String, TlsContext> certificates = new HashMap<>();
    engine
        .context()
        .settings()
        .listeners()
        .forEach(listener ->
            listener
                .certificates()
                .forEach(
                    each -> certificates.put(String.valueOf(each.options().certificates()), each)));
    certificates.forEach((file, certificate) ->
        subjects.put(
            certificate,
            meters ->
                new TaggedMeters(meters, tags)
                    .with("file", file)
                    .gauge(
                        "certificate.expiry.seconds",
                        "When the certificate chain expires, in seconds since 1970",
                        () -> certificate.expiry().orElseThrow().getEpochSecond())));
    return subjects;
  }

  private void addProxy(TaggedMeters meters) {
    Recorder recorder = engine.context().recorder();
    addRequests(meters.with("cluster", ""), recorder.local());
    for (Cause cause : EnumSet.complementOf(EnumSet.of(Cause.NONE))) {
      meters
          .with("cause", cause.label())
          .counter(
              "errors",
              "Failed requests and connections by cause",
              recorder,
              each -> each.count(cause));
    }
    meters.gauge("client.connections", "Connected clients", engine::clientConnections);
    meters.gauge("idle.connections", "Idle connections to endpoints", engine::idleConnections);
    meters.gauge(
        "memory.used.bytes",
        "The memory that counts against memoryBudget",
        engine.memory()::usedBytes);
    meters.counter(
        "access.log.dropped",
        "Lines that the access log has lost",
        recorder.accessLog(),
        AccessLog::dropped);
    ReloadStats reloads = engine.context().reloads();
    meters
        .with("result", "applied")
        .counter("reloads", "Configuration changes", reloads, ReloadStats::applied);
    meters
        .with("result", "rejected")
        .counter("reloads", "Configuration changes", reloads, ReloadStats::rejected);
  }

  private static void addCluster(TaggedMeters meters, Cluster cluster) {
    addRequests(meters, cluster.stats());
    meters.counter("retries", "Retries", cluster.stats(), RequestStats::retries);
    meters.gauge(
        "waiting.requests",
        "Requests that wait for the limit of their cluster",
        cluster.limit()::waiting);
    Duration[] bounds =
        IntStream.range(0, RequestStats.buckets())
            .mapToObj(
                bucket -> Duration.ofNanos(Math.round(RequestStats.boundSeconds(bucket) * 1e9)))
            .toArray(Duration[]::new);
    String name = PREFIX + "request.duration";
    Timer timer =
        Objects.requireNonNull(
            meters.set.add(
                name,
                meters.tags,
                Timer.builder(name)
                        .description("Duration of requests")
                        .tags(meters.tags)
                        .serviceLevelObjectives(bounds)
                    ::register));
    cluster
        .stats()
        .addListener((nanos, trace) -> {
          SAMPLED_TRACE.set(trace);
          timer.record(nanos, TimeUnit.NANOSECONDS);
        });
  }

  private static void addRequests(TaggedMeters meters, RequestStats stats) {
    IntStream.rangeClosed(1, 5)
        .forEach(statusClass ->
            meters
                .with("status", statusClass + "xx")
                .counter(
                    "requests", "Completed requests", stats, each -> each.requests(statusClass)));
  }

  private static void addServer(TaggedMeters meters, Member member) {
    meters.gauge(
        "endpoint.healthy",
        "1 if the endpoint is healthy",
        () -> member.health() == HealthState.HEALTHY ? 1 : 0);
    meters.gauge("endpoint.inflight", "In-flight requests", member::inFlight);
    meters.counter(
        "endpoint.failures",
        "Failures that count against the endpoint",
        member,
        each -> each.totals().failed());
    meters.counter(
        "endpoint.error.replies",
        "Error responses that eject no endpoint",
        member,
        each -> each.totals().errorReplies());
  }

  /** Meters with the same tags. */
  private record TaggedMeters(MeterSet set, Tags tags) {
    TaggedMeters with(String key, String value) {
      return new TaggedMeters(set, tags.and(key, value));
    }

    void gauge(String name, String description, Supplier<Number> value) {
      set.add(
          PREFIX + name,
          tags,
          Gauge.builder(PREFIX + name, value).description(description).tags(tags)::register);
    }

    <T> void counter(String name, String description, T subject, ToLongFunction<T> count) {
      set.add(
          PREFIX + name,
          tags,
          FunctionCounter.builder(PREFIX + name, subject, each -> (double) count.applyAsLong(each))
                  .description(description)
                  .tags(tags)
              ::register);
    }
  }
}
