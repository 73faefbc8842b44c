package io.ashlar.network;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds a {@link TcpTransport}. All options have defaults. Not thread-safe. */
public final class TcpTransportBuilder {
  private static final int MAX_THREADS = 1_024;
  private static final Duration MAX_DURATION = Duration.ofHours(1);

  String name = "transport";
  int threads = 1;
  int maxUnsentBytes = 1 << 16;
  Duration connectTimeout = Duration.ofSeconds(3);
  @Nullable Tls tls;
  HostLookup hosts = InetAddress::getAllByName;

  /** Finds the addresses of a name. Only tests use another one than the JDK's. */
  @FunctionalInterface
  interface HostLookup {
    InetAddress[] addressesOf(String name) throws UnknownHostException;
  }

  TcpTransportBuilder() {}

  /**
   * Sets the name of the threads. Default: {@code transport}.
   *
   * @param name a number is appended
   * @return this builder
   */
  public TcpTransportBuilder name(String name) {
    this.name = Objects.requireNonNull(name, "name");
    return this;
  }

  /**
   * Sets the number of threads, among which the connections are divided. Default: 1, which is
   * enough for several hundred thousand small messages a second.
   *
   * @param threads from 1 to 1,024
   * @return this builder
   */
  public TcpTransportBuilder threads(int threads) {
    if (threads < 1 || threads > MAX_THREADS) {
      throw new IllegalArgumentException(
          "threads=" + threads + ", must be from 1 to " + MAX_THREADS);
    }
    this.threads = threads;
    return this;
  }

  /**
   * Sets the high-water mark of each connection. Default: 64 KiB.
   *
   * @param bytes a connection with more unsent bytes is not {@linkplain Connection#isWritable
   *     writable}; at least 1,024
   * @return this builder
   */
  public TcpTransportBuilder maxUnsentBytes(int bytes) {
    if (bytes < 1_024) {
      throw new IllegalArgumentException("maxUnsentBytes=" + bytes + ", must be >= 1024");
    }
    this.maxUnsentBytes = bytes;
    return this;
  }

  /**
   * Sets how long opening a connection may take. Default: 3 seconds.
   *
   * @param timeout from 1 millisecond to an hour
   * @return this builder
   */
  public TcpTransportBuilder connectTimeout(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          "connectTimeout=" + timeout + ", must be from PT0.001S to " + MAX_DURATION);
    }
    this.connectTimeout = timeout;
    return this;
  }

  /**
   * Encrypts all connections. Default: none is encrypted.
   *
   * @param tls the certificates
   * @return this builder
   */
  public TcpTransportBuilder tls(Tls tls) {
    this.tls = Objects.requireNonNull(tls, "tls");
    return this;
  }

  /**
   * Builds a transport and starts its threads.
   *
   * @return a new transport
   */
  public TcpTransport build() {
    return new TcpTransport(this);
  }
}
