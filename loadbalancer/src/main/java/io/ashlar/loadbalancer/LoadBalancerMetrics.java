package io.ashlar.loadbalancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the counts of a balancer as Micrometer meters. Each meter has the tag {@code name}, and
 * those of an endpoint also have {@code endpoint}, its id.
 *
 * <pre>{@code
 * new LoadBalancerMetrics(balancer).bindTo(registry);
 * }</pre>
 *
 * <table>
 *   <caption>Meters; all names begin with {@code ashlar.loadbalancer.}</caption>
 *   <tr><th>name</th><th>further tags</th><th>value</th></tr>
 *   <tr><td>{@code calls}</td><td>{@code endpoint}, {@code outcome=success|error|failure|cancelled}</td>
 *   <td>calls that have ended; an error is an error reply that ejects no endpoint</td></tr>
 *   <tr><td>{@code latency}</td><td>{@code endpoint}</td><td>number and duration of successful
 *   calls</td></tr>
 *   <tr><td>{@code inflight}</td><td>{@code endpoint}</td><td>running calls</td></tr>
 *   <tr><td>{@code health}</td><td>{@code endpoint}, {@code state}</td><td>1 for the current state, 0
 *   for the others</td></tr>
 *   <tr><td>{@code available}</td><td></td><td>endpoints that can be picked</td></tr>
 *   <tr><td>{@code panic}</td><td></td><td>1 while health is ignored</td></tr>
 *   <tr><td>{@code ejections}</td><td></td><td>how often an endpoint was ejected because of its
 *   calls</td></tr>
 * </table>
 *
 * <p>Meters read existing counts when they are scraped, so they cost a call nothing. They follow
 * the endpoints that join and leave. Closing the balancer removes them, and so does binding another
 * balancer with the same name to the same registry: the meters always show the latest one.
 * Replacing those of an open balancer logs a warning.
 *
 * <p>Requires {@code io.micrometer:micrometer-core}, an optional dependency. Thread-safe.
 */
public final class LoadBalancerMetrics implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(LoadBalancerMetrics.class);

  private static final String PREFIX = "ashlar.loadbalancer.";

  /** The current meters by registry and by tags. */
  @GuardedBy("BINDINGS")
  private static final Map<MeterRegistry, Map<Tags, Binding>> BINDINGS = new WeakHashMap<>();

  private final LoadBalancer balancer;
  private final Tags tags;

  /**
   * Creates the meters of a balancer.
   *
   * @param balancer the balancer; its meters refer to it until it is closed
   */
  public LoadBalancerMetrics(LoadBalancer balancer) {
    this(balancer, Tags.empty());
  }

  /**
   * Creates the meters of a balancer.
   *
   * @param balancer the balancer; its meters refer to it until it is closed
   * @param tags further tags of all meters
   */
  public LoadBalancerMetrics(LoadBalancer balancer, Iterable<Tag> tags) {
    this.balancer = Objects.requireNonNull(balancer, "balancer");
    this.tags = Tags.of(tags).and("name", balancer.name());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Binding binding = new Binding(registry, tags);
    synchronized (BINDINGS) {
      Binding former =
          BINDINGS.computeIfAbsent(registry, any -> new HashMap<>()).put(tags, binding);
      if (former != null) {
        former.remove();
        LOG.warn(
            "{} replaces the meters of a balancer that is still open; to measure both,"
                + " give each a name of its own",
            balancer.name());
      }
    }
    binding.add(balancer, registry);
    balancer.follow(binding);
  }

  /** The meters of one balancer in one registry. Thread-safe. */
  private static final class Binding implements MemberListener {
    /** Weak, because a map with weak keys leads here. */
    private final WeakReference<MeterRegistry> registry;

    private final Tags tags;

    @GuardedBy("this")
    private final List<Meter> shared = new ArrayList<>();

    @GuardedBy("this")
    private final Map<Member, List<Meter>> byMember = new HashMap<>();

    @GuardedBy("this")
    private boolean removed;

    Binding(MeterRegistry registry, Tags tags) {
      this.registry = new WeakReference<>(registry);
      this.tags = tags;
    }

    synchronized void add(LoadBalancer balancer, MeterRegistry registry) {
      shared.add(
          Gauge.builder(PREFIX + "available", balancer, b -> b.snapshot().availableCount())
              .tags(tags)
              .description("Endpoints that can be picked")
              .register(registry));
      shared.add(
          Gauge.builder(PREFIX + "panic", balancer, b -> b.snapshot().isPanic() ? 1 : 0)
              .tags(tags)
              .description("1 while health is ignored")
              .register(registry));
      shared.add(
          FunctionCounter.builder(PREFIX + "ejections", balancer, LoadBalancer::ejections)
              .tags(tags)
              .description("How often an endpoint was ejected because of its calls")
              .register(registry));
    }

    @Override
    public synchronized void update(List<Member> members) {
      MeterRegistry target = registry.get();
      if (removed || target == null) {
        return;
      }
      Map<Member, List<Meter>> departed = new HashMap<>(byMember);
      members.forEach(departed::remove);
      // Remove the meters of departed members first, because a new member may have the same id if
      // its endpoint has moved to another server.
      departed.values().forEach(meters -> meters.forEach(target::remove));
      byMember.keySet().removeAll(departed.keySet());
      for (Member member : members) {
        byMember.computeIfAbsent(member, any -> register(member, target));
      }
    }

    @Override
    public void close() {
      remove();
      MeterRegistry target = registry.get();
      synchronized (BINDINGS) {
        Map<Tags, Binding> current = target == null ? null : BINDINGS.get(target);
        if (current != null) {
          current.remove(tags, this);
        }
      }
    }

    /** Does nothing the second time: the names may belong to a successor by then. */
    synchronized void remove() {
      MeterRegistry target = registry.get();
      if (!removed && target != null) {
        shared.forEach(target::remove);
        byMember.values().forEach(meters -> meters.forEach(target::remove));
      }
      shared.clear();
      byMember.clear();
      removed = true;
    }

    private List<Meter> register(Member member, MeterRegistry target) {
      Tags own = tags.and("endpoint", member.endpoint().id());
      List<Meter> registered = new ArrayList<>();
      registered.add(calls(member, own, "success", m -> m.totals().succeeded(), target));
      registered.add(calls(member, own, "error", m -> m.totals().errorReplies(), target));
      registered.add(calls(member, own, "failure", m -> m.totals().failed(), target));
      registered.add(calls(member, own, "cancelled", Member::cancelled, target));
      registered.add(
          FunctionTimer.builder(
                  PREFIX + "latency",
                  member,
                  m -> m.totals().succeeded(),
                  m -> m.totals().latencyNanos(),
                  TimeUnit.NANOSECONDS)
              .tags(own)
              .description("Successful calls")
              .register(target));
      registered.add(
          Gauge.builder(PREFIX + "inflight", member, Member::inFlight)
              .tags(own)
              .description("Running calls")
              .register(target));
      for (HealthState state : HealthState.values()) {
        registered.add(
            Gauge.builder(PREFIX + "health", member, m -> m.health() == state ? 1 : 0)
                .tags(own.and("state", state.name().toLowerCase(Locale.ROOT)))
                .description("1 for the current state")
                .register(target));
      }
      return registered;
    }

    private static Meter calls(
        Member member,
        Tags own,
        String outcome,
        ToDoubleFunction<Member> count,
        MeterRegistry target) {
      return FunctionCounter.builder(PREFIX + "calls", member, count)
          .tags(own.and("outcome", outcome))
          .description("Calls that have ended")
          .register(target);
    }
  }
}
