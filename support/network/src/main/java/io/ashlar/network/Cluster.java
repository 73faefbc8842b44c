package io.ashlar.network;

import io.ashlar.network.name.Names;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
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
  private static final String CLIENT = "#client";
  private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

  private final String name;
  private final String self;
  private final SortedMap<String, InetSocketAddress> members;
  private final @Nullable InetSocketAddress listenAddress;
  private final @Nullable Path directory;
  private final @Nullable Tls tls;
  private final Identity identity;

  /** The options that decide which cluster of this name a process accepts or creates. */
  private record Identity(boolean bootstraps, long expectedId, boolean followsReplacement) {
    static final Identity DEFAULTS = new Identity(false, 0, false);
  }

  private Cluster(
      String name,
      String self,
      SortedMap<String, InetSocketAddress> members,
      @Nullable InetSocketAddress listenAddress,
      @Nullable Path directory,
      @Nullable Tls tls,
      Identity identity) {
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
    this.identity = identity;
  }

  /**
   * Describes a cluster to one of its members.
   *
   * @param self the name of this node
   * @param members all members, including this one, each as {@code name=host:port}. A string may
   *     list several, separated by commas. Hosts are looked up at each connect, through the JVM's
   *     DNS cache
   * @return a cluster named {@code default}, without a directory and without TLS
   * @throws IllegalArgumentException if a member is malformed, if a name or an address occurs
   *     twice, or if this node is not a member
   */
  public static Cluster of(String self, String... members) {
    return new Cluster(
        "default",
        Names.require("self", self),
        parse(self, members),
        null,
        null,
        null,
        Identity.DEFAULTS);
  }

  /**
   * Describes a cluster to a client, which connects to the members and accepts no connections.
   *
   * @param seeds addresses at which the client first finds the cluster, each as {@code host:port}.
   *     A string may list several, separated by commas. One is enough, and it may be a load
   *     balancer. A prefix {@code name=} is allowed. It labels the seed, and any member may respond
   *     there
   * @return a cluster named {@code default}, without TLS
   */
  public static Cluster ofClient(String... seeds) {
    return new Cluster(
        "default", CLIENT, parse(CLIENT, seeds), null, null, null, Identity.DEFAULTS);
  }

  private static SortedMap<String, InetSocketAddress> parse(String self, String... lists) {
    SortedMap<String, InetSocketAddress> members = new TreeMap<>();
    Map<InetSocketAddress, String> names = new HashMap<>();
    for (String member : String.join(",", lists).split(",", -1)) {
      String[] parts = member.split("=", 2);
      if (parts.length < 2 && !self.equals(CLIENT)) {
        throw new IllegalArgumentException(
            "member=" + member + ", must be name=host:port, for example ada=localhost:7000");
      }
      InetSocketAddress address = Addresses.parse(parts[parts.length - 1]);
      String name =
          parts.length < 2 ? Addresses.format(address) : Names.require("member", parts[0].strip());
      if (members.put(name, address) != null) {
        throw new IllegalArgumentException("the member " + name + " is listed twice");
      }
      String other = names.put(address, name);
      if (other != null) {
        throw new IllegalArgumentException(
            "the members "
                + other
                + " and "
                + name
                + " have the same address "
                + Addresses.format(address));
      }
    }
    return Collections.unmodifiableSortedMap(members);
  }

  /**
   * {@return the name and the unresolved address of one member}
   *
   * @param member as {@code name=host:port}
   * @throws IllegalArgumentException if the string is malformed or lists several members
   */
  public static Map.Entry<String, InetSocketAddress> parseMember(String member) {
    SortedMap<String, InetSocketAddress> parsed = parse("", member);
    if (parsed.size() > 1) {
      throw new IllegalArgumentException("member=" + member + ", must be one member");
    }
    return parsed.entrySet().iterator().next();
  }

  /**
   * {@return a copy with the given cluster name} Nodes reject peers from other clusters.
   *
   * @param name the same on all nodes
   */
  public Cluster withName(String name) {
    return new Cluster(
        Names.require("name", name), self, members, listenAddress, directory, tls, identity);
  }

  /**
   * {@return a copy with the given members}
   *
   * @param members as for {@link #of}
   */
  public Cluster withMembers(String... members) {
    return new Cluster(name, self, parse(self, members), listenAddress, directory, tls, identity);
  }

  /**
   * {@return this cluster with the local address at which this node accepts connections} Default:
   * the port of this member, on its own address and on loopback if its host is an IP address of
   * this machine, only on loopback if it is a loopback address, and otherwise on all interfaces.
   *
   * @param address for example {@code 0.0.0.0:7000}
   */
  public Cluster withListenAddress(String address) {
    return new Cluster(name, self, members, Addresses.parse(address), directory, tls, identity);
  }

  /**
   * {@return this cluster with the directory of this node} Each module keeps its files in a
   * subdirectory of its own.
   *
   * @param directory used by no other node; created if it does not exist
   */
  public Cluster withDirectory(Path directory) {
    Objects.requireNonNull(directory, "directory");
    return new Cluster(name, self, members, listenAddress, directory, tls, identity);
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
    return new Cluster(name, self, members, listenAddress, directory, mutual, identity);
  }

  /**
   * Allows a node that lists only itself to bootstrap a new cluster in an empty directory. Without
   * this, such a node fails to start, because it may be a member of a larger cluster that has lost
   * its disk. Remove the option before you add members.
   *
   * @return the changed cluster
   */
  public Cluster withBootstrap() {
    return with(new Identity(true, identity.expectedId, identity.followsReplacement));
  }

  /**
   * Makes a client ignore all nodes with another cluster id. By default, a client pins the id that
   * its seeds report when it starts.
   *
   * @param id the cluster id, which {@code describe()} of a client prints in hexadecimal; not 0
   * @return the changed cluster
   * @throws IllegalArgumentException if this describes a member, or a client that follows a
   *     replacement
   */
  public Cluster withExpectedId(long id) {
    if (id == 0) {
      throw new IllegalArgumentException("id=0, which is reserved for an unknown cluster id");
    }
    return with(new Identity(identity.bootstraps, id, identity.followsReplacement));
  }

  /**
   * Lets a client switch to a new cluster when no node of its own cluster is reachable and most
   * seeds report the same new id. That happens when all nodes of an in-memory cluster restart, or
   * after a restore. The client logs a warning, and <b>the data that it has written may be
   * gone</b>. By default, its calls fail instead.
   *
   * @return the changed cluster
   * @throws IllegalArgumentException if this describes a member, or a client with an expected id
   */
  public Cluster withFollowReplacement() {
    return with(new Identity(identity.bootstraps, identity.expectedId, true));
  }

  private Cluster with(Identity next) {
    if (!isClient() && (next.expectedId != 0 || next.followsReplacement)) {
      throw new IllegalArgumentException(
          "only a client can expect a cluster id or follow a replacement, but "
              + self
              + " is a member");
    } else if (next.expectedId != 0 && next.followsReplacement) {
      throw new IllegalArgumentException(
          "a client cannot both expect a cluster id and follow a replacement: choose one");
    }
    return new Cluster(name, self, members, listenAddress, directory, tls, next);
  }

  /** {@return whether {@link #withBootstrap} was called} */
  public boolean bootstraps() {
    return identity.bootstraps;
  }

  /** {@return the id of {@link #withExpectedId}, or 0} */
  public long expectedId() {
    return identity.expectedId;
  }

  /** {@return whether {@link #withFollowReplacement} was called} */
  public boolean followsReplacement() {
    return identity.followsReplacement;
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

  /**
   * {@return the unresolved addresses of all members by name, unmodifiable} For a client, these are
   * its seeds.
   */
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
    return listenAddress != null
            || host.matches("(?i)localhost|127\\.[\\d.]+|::1")
            || isLocalIp(host)
        ? new InetSocketAddress(host, local.getPort())
        : new InetSocketAddress(local.getPort());
  }

  /**
   * {@return the {@link #listenAddress}, followed by loopback if that address is the member's own
   * IP address by default} Administrators and probes on this machine connect over loopback.
   *
   * @throws IllegalStateException if this node is a client
   */
  public List<InetSocketAddress> listenAddresses() {
    InetSocketAddress first = listenAddress();
    InetAddress host = first.getAddress();
    return listenAddress != null
            || host == null
            || host.isAnyLocalAddress()
            || host.isLoopbackAddress()
        ? List.of(first)
        : List.of(first, new InetSocketAddress(InetAddress.getLoopbackAddress(), first.getPort()));
  }

  /** A name may later resolve to another address, and behind NAT an address is not local. */
  private static boolean isLocalIp(String host) {
    try {
      return (host.contains(":") || IPV4.matcher(host).matches())
          && NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
    } catch (IOException unknown) {
      return false;
    }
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
    return Arrays.<@Nullable Object>asList(
        name, self, members, listenAddress, directory, tls, identity);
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
