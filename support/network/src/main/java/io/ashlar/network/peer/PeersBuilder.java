package io.ashlar.network.peer;

import io.ashlar.network.Cluster;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.TcpTransportBuilder;
import io.ashlar.network.Transport;
import io.ashlar.network.name.Names;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Builds {@link Peers}. All options have defaults. Not thread-safe. */
public final class PeersBuilder {
  private static final Duration MIN_TIMEOUT = Hello.MIN_TIMEOUT;
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);
  private static final int MIN_UNSENT = 1 << 16;

  private final Cluster cluster;
  private @Nullable Transport transport;
  private String service = "";
  private UnaryOperator<TcpTransportBuilder> tcp = UnaryOperator.identity();
  private Duration timeout = Hello.DEFAULT_TIMEOUT;
  private long maxUnsentBytes = 128 << 20;
  private Set<String> administrators = Set.of();
  private @Nullable RandomGenerator random;

  PeersBuilder(Cluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Sets the transport, for example a simulated one. Default: TCP with the cluster's TLS.
   *
   * @param transport a single-threaded transport, whose thread becomes the event loop. Closing the
   *     peers does not close it
   * @return this builder
   * @throws IllegalArgumentException if the transport has several threads, or the cluster has TLS
   *     settings, which a given transport would ignore
   */
  public PeersBuilder transport(Transport transport) {
    if (cluster.tls().isPresent()) {
      throw new IllegalArgumentException(
          "the cluster has TLS settings, which a given transport would ignore: set only one of them");
    }
    this.transport = requireOneThread(Objects.requireNonNull(transport, "transport"));
    return this;
  }

  private static Transport requireOneThread(Transport transport) {
    if (transport instanceof TcpTransport given && given.threads() > 1) {
      throw new IllegalArgumentException(
          "threads=" + given.threads() + " of the transport, must be 1: it is the event loop");
    }
    return transport;
  }

  /**
   * Changes the options of the default transport.
   *
   * @param options changes a builder that has its name and the cluster's TLS already
   * @return this builder
   */
  public PeersBuilder tcp(UnaryOperator<TcpTransportBuilder> options) {
    this.tcp = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Sets how long a connection may be silent before it is replaced, and how long a handshake may
   * take. An idle connection carries twelve heartbeats in this time. Default: 3 seconds.
   *
   * @param timeout from 120 milliseconds to an hour; nodes may use different values
   * @return this builder
   */
  public PeersBuilder timeout(Duration timeout) {
    if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "timeout=" + timeout + ", must be from " + MIN_TIMEOUT + " to " + MAX_TIMEOUT);
    }
    this.timeout = timeout;
    return this;
  }

  /**
   * Sets how much may be queued for a member that reads slowly, apart from the last message. Beyond
   * that, the member is disconnected. Default: 128 MiB. On the connection of a client, each side
   * queues at most 4 MiB.
   *
   * @param bytes at least 64 KiB
   * @return this builder
   */
  public PeersBuilder maxUnsentBytes(long bytes) {
    if (bytes < MIN_UNSENT) {
      throw new IllegalArgumentException("maxUnsentBytes=" + bytes + ", must be >= " + MIN_UNSENT);
    }
    this.maxUnsentBytes = bytes;
    return this;
  }

  /**
   * Sets the certificates that may use channels for {@link Audience#ADMINISTRATORS}. Once there is
   * a list, only the list counts, even over loopback. Default: no list, which admits the peers that
   * connect over loopback.
   *
   * @param names their common names or DNS names
   * @return this builder
   */
  public PeersBuilder administrators(String... names) {
    this.administrators = Set.copyOf(List.of(names));
    return this;
  }

  /**
   * Sets the source of randomness for the incarnation and the backoff. Default: one with a random
   * seed.
   *
   * @param random differs for each start; used by the event loop
   * @return this builder
   */
  public PeersBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Makes a client discover the members of a service, and pin its cluster id. By default, a client
   * connects only to its seeds.
   *
   * @param service the name under which the members {@linkplain Peers#advertise advertise} their
   *     cluster; has no effect on a member
   * @return this builder
   */
  public PeersBuilder discover(String service) {
    this.service = Names.require("service", service);
    return this;
  }

  /**
   * Listens and begins to connect.
   *
   * @return the peers, which must be closed
   * @throws UncheckedIOException if the port is in use, or the certificates cannot be used
   * @throws IllegalArgumentException if the client {@linkplain Cluster#withExpectedId expects a
   *     cluster id}, but does not {@link #discover} a service
   */
  public Peers build() {
    if (cluster.expectedId() != 0 && service.isEmpty()) {
      throw new IllegalArgumentException(
          "a client can check the expected cluster id only if it discovers a service: call PeersBuilder.discover");
    }
    RandomGenerator source =
        random != null ? random : new SplittableRandom(new SecureRandom().nextLong());
    PeerSettings settings =
        new PeerSettings(cluster, service, timeout, maxUnsentBytes, administrators, source);
    if (transport != null) {
      return new Peers(settings, transport, false);
    }
    TcpTransportBuilder options =
        TcpTransport.builder()
            .name(cluster.self() + "-peers")
            .maxUnsentBytes(2 * FrameFormat.MAX_BODY)
            .connectTimeout(timeout.dividedBy(2));
    cluster.tls().ifPresent(options::tls);
    TcpTransport own = tcp.apply(options).build();
    try {
      return new Peers(settings, requireOneThread(own), true);
    } catch (RuntimeException e) {
      own.close();
      throw e;
    }
  }
}
