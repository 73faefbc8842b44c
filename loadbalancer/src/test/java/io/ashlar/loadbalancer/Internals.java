package io.ashlar.loadbalancer;

import io.ashlar.resilience.breaker.CircuitState;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  private Internals() {}

  /** Returns false for a member that is ejected, or admits only probes. */
  public static boolean hasClosedCircuit(Member member) {
    return member.breaker().state() == CircuitState.CLOSED;
  }

  /**
   * Returns a source that resolves a name to the current addresses, and fails if there are none.
   */
  public static EndpointSource dnsSource(
      List<InetAddress> addresses, Duration interval, ScheduledExecutorService scheduler) {
    HostLookup.Resolver resolver =
        host -> {
          if (addresses.isEmpty()) {
            throw new UnknownHostException(host);
          }
          return addresses.toArray(InetAddress[]::new);
        };
    return new PolledSource("the DNS", new HostLookup("stock", 80, resolver), interval, scheduler)
        .mayStartEmpty();
  }
}
