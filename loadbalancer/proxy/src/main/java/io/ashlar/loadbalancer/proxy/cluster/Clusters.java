package io.ashlar.loadbalancer.proxy.cluster;

import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.proxy.config.ClusterConfig;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Opens, updates and closes the clusters of a proxy. Not thread-safe: used under the reload lock.
 */
public final class Clusters {
  private static final int DISCOVERY_THREADS = 4;
  private static final long CLOSE_DELAY_SECONDS = 5;

  private final Cluster.Prober prober;
  private final Runnable onServersChanged;
  private final ScheduledThreadPoolExecutor scheduler =
      new ScheduledThreadPoolExecutor(
          DISCOVERY_THREADS,
          new DefaultThreadFactory("ashlar-proxy-discovery", true),
          new ThreadPoolExecutor.DiscardPolicy());

  /**
   * Copies of the user's sources. Clusters subscribe to these, which cannot fail during a reload.
   */
  private final Map<String, EndpointFeed> feeds = new TreeMap<>();

  private final List<EndpointSource.Subscription> subscriptions = new ArrayList<>();

  /** The current clusters, and removed ones with requests in flight. Thread-safe. */
  private final Set<Cluster> openClusters = ConcurrentHashMap.newKeySet();

  private Map<String, Cluster> current = Map.of();

  public Clusters(Cluster.Prober prober, Runnable onServersChanged) {
    this.onServersChanged = onServersChanged;
    this.prober = prober;
    scheduler.setRemoveOnCancelPolicy(true);
  }

  /** Subscribes to a source that clusters may name. */
  public void addSource(String name, EndpointSource source) {
    EndpointFeed feed = new EndpointFeed(List.of());
    subscriptions.add(
        Objects.requireNonNull(
            source.subscribe(feed::publish),
            () -> "the source " + name + " returned no subscription"));
    feeds.put(name, feed);
  }

  /**
   * Applies the options of all clusters, and returns the clusters by name.
   *
   * @throws IllegalArgumentException if a source is unknown; then nothing changes
   */
  public Map<String, Cluster> update(Map<String, ClusterConfig> configs) {
    configs.forEach((name, config) -> {
      if (config.source() != null && !feeds.containsKey(config.source())) {
        throw new IllegalArgumentException(
            "clusters."
                + name
                + ".source was not passed to ReverseProxy.start; the available sources are "
                + feeds.keySet());
      }
    });
    Map<String, Cluster> next = new LinkedHashMap<>();
    configs.forEach((name, config) -> {
      Cluster known = current.get(name);
      Cluster cluster =
          known == null ? new Cluster(name, config, prober, scheduler, onServersChanged) : known;
      openClusters.add(cluster);
      cluster.update(config, config.source() == null ? null : feeds.get(config.source()));
      next.put(name, cluster);
    });
    current.values().stream()
        .filter(cluster -> !next.containsKey(cluster.name()))
        .forEach(this::closeWhenIdle);
    current = Collections.unmodifiableMap(next);
    return current;
  }

  /**
   * Closes a removed cluster once it has no in-flight requests. The first check is delayed, because
   * a request may have chosen the cluster from the previous routes without being counted yet.
   */
  private void closeWhenIdle(Cluster cluster) {
    Future<?> _ =
        scheduler.schedule(
            () -> {
              if (!cluster.limit().isIdle()) {
                closeWhenIdle(cluster);
              } else if (openClusters.remove(cluster)) {
                cluster.close();
              }
            },
            CLOSE_DELAY_SECONDS,
            TimeUnit.SECONDS);
  }

  public void close() {
    openClusters.forEach(Cluster::close);
    scheduler.shutdownNow();
    subscriptions.forEach(EndpointSource.Subscription::close);
  }
}
