package io.ashlar.loadbalancer;

import io.ashlar.resilience.call.SharedThreads;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * A source of endpoints, which also reports changes.
 *
 * <p>{@link #fixed} never changes, {@link EndpointFeed} is set by its owner, and {@link #file} and
 * {@link #dns} are read repeatedly. To connect a registry, implement this interface.
 */
@FunctionalInterface
public interface EndpointSource {
  /**
   * Subscribes a listener. It receives the complete list immediately if it is known, and again
   * after each change. The ids in a list are distinct.
   *
   * @param listener called by any thread, but never concurrently; it must not block
   * @return ends the subscription when it is closed
   */
  Subscription subscribe(Consumer<? super List<Endpoint>> listener);

  /** A listener's subscription. */
  @FunctionalInterface
  interface Subscription extends AutoCloseable {
    /** Ends the subscription. Idempotent. */
    @Override
    void close();
  }

  /**
   * {@return a source that never changes}
   *
   * @param endpoints copied
   */
  static EndpointSource fixed(List<Endpoint> endpoints) {
    List<Endpoint> copy = List.copyOf(endpoints);
    return listener -> {
      listener.accept(copy);
      return () -> {};
    };
  }

  /**
   * {@return a source that never changes}
   *
   * @param endpoints copied
   */
  static EndpointSource fixed(Endpoint... endpoints) {
    return fixed(List.of(endpoints));
  }

  /**
   * {@return a source that reads a text file every ten seconds} It reads on a daemon thread that
   * does nothing else meanwhile. See {@link #file(Path, Duration, ScheduledExecutorService)} for
   * the format and the errors.
   *
   * @param file read immediately by {@link #subscribe}, which throws a {@link
   *     LoadBalancerException} if the file is invalid
   */
  static EndpointSource file(Path file) {
    return file(file, PolledSource.DEFAULT_INTERVAL, SharedThreads.TIMER);
  }

  /**
   * {@return a source that reads a text file repeatedly} Each line contains an id, an address and
   * options: {@code a 10.0.0.1:8080 weight=5 zone=eu-1 priority=0 disk=ssd}. Lines that begin with
   * {@code #} are comments. If the file is empty, invalid or unreadable, the latest list stays and
   * a warning is logged. Replace the file atomically, because a partially written one may be valid.
   *
   * @param file read immediately by {@link #subscribe}, which throws a {@link
   *     LoadBalancerException} if the file is invalid
   * @param interval above 0
   * @param scheduler reads the file; is not shut down
   */
  static EndpointSource file(Path file, Duration interval, ScheduledExecutorService scheduler) {
    return new PolledSource(file.toString(), new EndpointFile(file), interval, scheduler);
  }

  /**
   * {@return a source that resolves a host name every ten seconds and uses all its addresses} Each
   * lookup has a daemon thread to itself, so a slow name server delays nothing else. See {@link
   * #dns(String, int, Duration, ScheduledExecutorService)} for caching and errors.
   *
   * @param host first resolved by {@link #subscribe}. If it has no address yet, the list is empty
   *     until it has one
   * @param port the port of all endpoints
   */
  static EndpointSource dns(String host, int port) {
    return dns(host, port, PolledSource.DEFAULT_INTERVAL, SharedThreads.TIMER);
  }

  /**
   * {@return a source that resolves a host name repeatedly and uses all its addresses} If the
   * result is empty or fails, the latest list stays and a warning is logged. The JDK caches results
   * for 30 seconds unless the security property {@code networkaddress.cache.ttl} is set.
   *
   * @param host first resolved by {@link #subscribe}. If it has no address yet, the list is empty
   *     until it has one, so a client may start before its servers
   * @param port the port of all endpoints
   * @param interval above 0
   * @param scheduler resolves the name and waits for the response; is not shut down
   */
  static EndpointSource dns(
      String host, int port, Duration interval, ScheduledExecutorService scheduler) {
    return new PolledSource(
            "the DNS for " + host,
            new HostLookup(host, port, InetAddress::getAllByName),
            interval,
            scheduler)
        .mayStartEmpty();
  }
}
