package io.ashlar.network;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as one of its nodes sees it: the members, which of them this node is, and where this
 * node listens and keeps its files.
 *
 * <pre>{@code
 * Cluster cluster =
 *     Cluster.of("ada", "ada=host1:7000", "bob=host2:7000", "cyd=host3:7000")
 *         .withName("orders")
 *         .withDirectory(Path.of("/var/lib/orders"));
 * }</pre>
 *
 * <p>The same value describes the cluster to {@code Peers}, {@code RaftNode} and {@code KvNode}.
 * Immutable.
 */
public final class Cluster {
  private static final Pattern NAME = Pattern.compile("[^\\s=,#\\p{Cc}]{1,200}");
  private static final String CLIENT = "#client";

  private final String name;
  private final String self;
  private final SortedMap<String, InetSocketAddress> members;
  private final @Nullable InetSocketAddress listenAddress;
  private final @Nullable Path directory;
  private final @Nullable Tls tls;

  private Cluster(
      String name,
      String self,
      SortedMap<String, InetSocketAddress> members,
      @Nullable InetSocketAddress listenAddress,
      @Nullable Path directory,
      @Nullable Tls tls) {
    if (!self.equals(CLIENT) && !members.containsKey(self)) {
      throw new IllegalArgumentException(
          "self=" + self + ", must be one of the members " + members.keySet());
    }
    this.name = name;
    this.self = self;
    this.members = members;
    this.listenAddress = listenAddress;
    this.directory = directory;
    this.tls = tls;
  }

  /**
   * Describes a cluster to one of its members.
   *
   * @param self the name of this node
   * @param members all members, including this one, each as {@code name=host:port}. A string may
   *     list several, separated by commas. Hosts are looked up at each connect
   * @return a cluster named {@code default}, without a directory and without TLS
   * @throws IllegalArgumentException if a member is malformed, if a name or an address occurs
   *     twice, or if this node is not a member
   */
  public static Cluster of(String self, String... members) {
    return new Cluster("default", requireName("self", self), parse(members), null, null, null);
  }

  /**
   * Describes a cluster to a client, which connects to the members and accepts no connections.
   *
   * @param members the members to connect to, as for {@link #of}
   * @return a cluster named {@code default}, without TLS
   */
  public static Cluster ofClient(String... members) {
    return new Cluster("default", CLIENT, parse(members), null, null, null);
  }

  private static SortedMap<String, InetSocketAddress> parse(String... lists) {
    SortedMap<String, InetSocketAddress> members = new TreeMap<>();
    Map<InetSocketAddress, String> names = new HashMap<>();
    for (String member : String.join(",", lists).split(",", -1)) {
      String[] parts = member.split("=", 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException(
            "member=" + member + ", must be name=host:port, for example ada=localhost:7000");
      }
      String name = requireName("member", parts[0].strip());
      InetSocketAddress address = Addresses.parse(parts[1]);
      if (members.put(name, address) != null) {
        throw new IllegalArgumentException("the member " + name + " is listed twice");
      }
      String other = names.put(address, name);
      if (other != null) {
        throw new IllegalArgumentException(
            "the members " + other + " and " + name + " have the same address " + parts[1]);
      }
    }
    return Collections.unmodifiableSortedMap(members);
  }

  /**
   * Checks the name of a node or a cluster.
   *
   * @param option what the name is for, for the message
   * @param name from 1 to 200 characters, none of which is a space, {@code =}, {@code ,} or {@code
   *     #}
   * @return the name
   * @throws IllegalArgumentException if the name is not valid
   */
  public static String requireName(String option, String name) {
    if (!NAME.matcher(Objects.requireNonNull(name, option)).matches()) {
      throw new IllegalArgumentException(
          option + "=" + name + ", must be a name of 1 to 200 characters without spaces, = , or #");
    }
    return name;
  }

  /**
   * {@return this cluster with another name} Nodes reject peers from other clusters.
   *
   * @param name the same on all nodes
   */
  public Cluster withName(String name) {
    return new Cluster(requireName("name", name), self, members, listenAddress, directory, tls);
  }

  /**
   * {@return this cluster with other members}
   *
   * @param members as for {@link #of}
   */
  public Cluster withMembers(String... members) {
    return new Cluster(name, self, parse(members), listenAddress, directory, tls);
  }

  /**
   * {@return this cluster with the local address at which this node accepts connections} Default:
   * the port of this member on all interfaces, or only on loopback if its host is a loopback
   * address.
   *
   * @param address for example {@code 0.0.0.0:7000}
   */
  public Cluster withListenAddress(String address) {
    return new Cluster(name, self, members, Addresses.parse(address), directory, tls);
  }

  /**
   * {@return this cluster with the directory of this node} Each module keeps its files in a
   * subdirectory of its own.
   *
   * @param directory used by no other node; created if it does not exist
   */
  public Cluster withDirectory(Path directory) {
    Objects.requireNonNull(directory, "directory");
    return new Cluster(name, self, members, listenAddress, directory, tls);
  }

  /**
   * {@return this cluster with mutual TLS} The certificate of a member must name the member, as its
   * common name or as a DNS name, and must be valid for the member's host.
   *
   * @param tls this node's certificate and the authorities that it trusts. {@link
   *     Tls.ClientAuth#OPTIONAL} admits clients without a certificate; members always need one
   */
  public Cluster withTls(Tls tls) {
    Tls mutual =
        tls.clientAuth() == Tls.ClientAuth.NONE ? tls.withClientAuth(Tls.ClientAuth.REQUIRED) : tls;
    return new Cluster(name, self, members, listenAddress, directory, mutual);
  }

  /** {@return the name of the cluster} */
  public String name() {
    return name;
  }

  /** {@return the name of this node; {@code #client} for a client} */
  public String self() {
    return self;
  }

  /** {@return whether this node is a client rather than a member} */
  public boolean isClient() {
    return self.equals(CLIENT);
  }

  /** {@return the unresolved addresses of all members by name, unmodifiable} */
  public SortedMap<String, InetSocketAddress> members() {
    return members;
  }

  /**
   * Returns the local address at which this node accepts connections. May look up a host.
   *
   * @return the address of {@link #withListenAddress}, or its default
   * @throws IllegalStateException if this node is a client
   */
  public InetSocketAddress listenAddress() {
    InetSocketAddress own = members.get(self);
    if (own == null) {
      throw new IllegalStateException("a client accepts no connections");
    }
    InetSocketAddress local = listenAddress == null ? own : listenAddress;
    String host = local.getHostString();
    return listenAddress != null || host.matches("(?i)localhost|127\\.[\\d.]+|::1")
        ? new InetSocketAddress(host, local.getPort())
        : new InetSocketAddress(local.getPort());
  }

  /** {@return the directory of this node, if it has one} */
  public Optional<Path> directory() {
    return Optional.ofNullable(directory);
  }

  /** {@return the certificates of this node, if the cluster uses TLS} */
  public Optional<Tls> tls() {
    return Optional.ofNullable(tls);
  }

  private List<@Nullable Object> values() {
    return Arrays.<@Nullable Object>asList(name, self, members, listenAddress, directory, tls);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cluster cluster && values().equals(cluster.values());
  }

  @Override
  public int hashCode() {
    return values().hashCode();
  }

  @Override
  public String toString() {
    StringJoiner list = new StringJoiner(",");
    members.forEach((member, address) -> list.add(member + "=" + Addresses.format(address)));
    return "Cluster[" + name + ", self=" + self + ", members=" + list + "]";
  }
}
