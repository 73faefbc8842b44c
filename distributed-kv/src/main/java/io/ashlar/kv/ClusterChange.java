package io.ashlar.kv;

import io.ashlar.kv.placement.Host;
import io.ashlar.kv.topology.Request;
import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.name.Names;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A change of a cluster's members, for {@link KvStore#plan} and {@link KvStore#change}. Immutable.
 */
public final class ClusterChange {
  final Request.Change request;

  private ClusterChange(Request.Change request) {
    this.request = request;
  }

  /**
   * {@return a change that adds a node with weight 1 and no zone} If the node is currently leaving,
   * the change cancels its removal.
   *
   * @param member as {@code name=host:port}
   * @throws IllegalArgumentException if the member is not in the form {@code name=host:port}
   */
  public static ClusterChange join(String member) {
    return addition(member, null);
  }

  /**
   * {@return a change that removes a node, which may be down} If the node is currently joining, the
   * change cancels the join.
   *
   * @param name the node
   * @throws IllegalArgumentException if the name is not a valid name of a member
   */
  public static ClusterChange leave(String name) {
    return new ClusterChange(new Request.Change(null, "", Names.require("name", name)));
  }

  /**
   * {@return a change that replaces a node with a new one in a single move}
   *
   * @param name the node that leaves, which may be down
   * @param member the new node, as {@code name=host:port}
   * @throws IllegalArgumentException if the name or the member is malformed, or both have the same
   *     name
   */
  public static ClusterChange replace(String name, String member) {
    return addition(member, Names.require("name", name));
  }

  private static ClusterChange addition(String member, @Nullable String leaves) {
    Map.Entry<String, InetSocketAddress> parsed = Cluster.parseMember(member);
    String name = parsed.getKey();
    if (name.equals(leaves)) {
      throw new IllegalArgumentException(
          name
              + " cannot replace itself: start it with an empty directory, and it catches up by itself");
    }
    return new ClusterChange(
        new Request.Change(Host.of(name), Addresses.format(parsed.getValue()), leaves));
  }

  /**
   * {@return this change with a zone and a weight for the node that joins}
   *
   * @param zone as in {@link Host}
   * @param weight as in {@link Host}
   * @throws IllegalArgumentException if the weight is out of range
   * @throws IllegalStateException if no node joins
   */
  public ClusterChange withPlacement(String zone, double weight) {
    Host host = request.joins();
    if (host == null) {
      throw new IllegalStateException(
          "cannot set a zone and a weight, because no node joins in " + this);
    }
    return new ClusterChange(
        new Request.Change(
            new Host(host.name(), zone, weight), request.address(), request.leaves()));
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ", "ClusterChange[", "]");
    Optional.ofNullable(request.joins()).ifPresent(host -> text.add(host.name() + " joins"));
    Optional.ofNullable(request.leaves()).ifPresent(name -> text.add(name + " leaves"));
    return text.toString();
  }
}
