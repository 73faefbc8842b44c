package io.ashlar.rpc.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.loadbalancer.CallTotals;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The servers that a client's source lists, and their state, for meters. Thread-safe. */
public final class Servers {
  private static final CallTotals NO_CALLS = new CallTotals(0, 0, 0, 0);

  private final Function<String, @Nullable EndpointLink> links;

  @GuardedBy("this")
  private final List<Consumer<Set<String>>> listeners = new ArrayList<>();

  @GuardedBy("this")
  private Set<String> ids = Set.of();

  Servers(Function<String, @Nullable EndpointLink> links) {
    this.links = links;
  }

  /** Passes the ids of all servers to a listener, now and after each change, one call at a time. */
  public synchronized void follow(Consumer<Set<String>> listener) {
    listeners.add(listener);
    listener.accept(ids);
  }

  synchronized void update(List<Endpoint> endpoints) {
    ids = endpoints.stream().map(Endpoint::id).collect(Collectors.toUnmodifiableSet());
    for (Consumer<Set<String>> listener : listeners) {
      listener.accept(ids);
    }
  }

  /** Returns whether a call could be sent to a server now. */
  public boolean isConnected(String id) {
    EndpointLink link = links.apply(id);
    return link != null && link.ready() != null;
  }

  /** Returns the counts of the unary calls that a server has received. */
  public CallTotals totals(String id) {
    EndpointLink link = links.apply(id);
    Member member = link == null ? null : link.member();
    return member == null ? NO_CALLS : member.totals();
  }
}
