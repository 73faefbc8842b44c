package io.ashlar.coordination.engine;

import io.ashlar.coordination.Registration;
import io.ashlar.coordination.ServiceRegistry;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A service registry on a {@link Directory}. */
final class Registry implements ServiceRegistry {
  private static final Logger LOG = LoggerFactory.getLogger(Registry.class);
  private static final Duration FIRST_LIST_WAIT = Duration.ofSeconds(5);

  /** Matches the IPv4 and IPv6 wildcard addresses, and a blank host. */
  private static final Pattern WILDCARD = Pattern.compile("0\\.0\\.0\\.0|[\\[\\]0:]*:[\\]0]*|\\s*");

  private final Scope scope;
  private final Directory directory;

  Registry(Scope scope, Directory directory) {
    this.scope = scope;
    this.directory = directory;
  }

  @Override
  public Registration register(String service, Endpoint instance) {
    scope.requireOpen();
    InetSocketAddress address = instance.address();
    if (address.getPort() == 0 || WILDCARD.matcher(address.getHostString()).matches()) {
      throw new IllegalArgumentException(
          "address=" + address + ", must be the host and port to which clients connect");
    }
    Directory.Presence presence = directory.presence(Names.require("service", service), instance);
    return Heartbeat.start(
        scope, "the registration of " + instance.id() + " in " + service, presence);
  }

  @Override
  public EndpointSource source(String service) {
    Names.require("service", service);
    return listener -> {
      scope.requireOpen();
      Subscriber subscriber = new Subscriber(service);
      scope.add(subscriber, subscriber::close);
      try {
        subscriber.follower.awaitAttempt(FIRST_LIST_WAIT);
        if (Objects.requireNonNull(subscriber.lists.latest()).isEmpty()) {
          LOG.warn("{}: no instance of the service {} is known yet", scope, service);
        }
        subscriber.lists.subscribe(listener);
      } catch (Throwable e) {
        subscriber.close();
        throw e;
      }
      return subscriber;
    };
  }

  @Override
  public List<Endpoint> lookup(String service) {
    scope.requireOpen();
    try (Feed<List<Directory.Instance>> feed = directory.watch(Names.require("service", service))) {
      return new Roster().update(Objects.requireNonNull(feed.next()), true, 0);
    }
  }

  @Override
  public String toString() {
    return "ServiceRegistry[" + scope + "]";
  }

  private final class Subscriber implements EndpointSource.Subscription {
    private final String service;
    private final Broadcast<List<Endpoint>> lists = new Broadcast<>(scope.workers());
    private final Follower<List<Directory.Instance>> follower;

    Subscriber(String service) {
      this.service = service;
      Roster roster = new Roster();
      lists.publish(List.of());
      follower =
          new Follower<>(
              scope,
              "the watch of the service " + service,
              () -> directory.watch(service),
              (instances, isAfterGap) ->
                  lists.publish(roster.update(instances, isAfterGap, scope.nanoTime())));
    }

    @Override
    public void close() {
      lists.close();
      follower.close();
      scope.remove(this);
    }

    @Override
    public String toString() {
      return "the service "
          + service
          + " has the instances "
          + Objects.requireNonNull(lists.latest()).stream().map(Endpoint::id).toList();
    }
  }
}
