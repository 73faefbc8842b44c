package io.ashlar.raft;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.name.Names;
import io.ashlar.raft.wire.Change;
import java.net.InetSocketAddress;
import java.util.Map;

/** A change to a group's members or leader, for {@link RaftClient#changeAsync}. Immutable. */
public final class MembershipChange {
  private final Change change;

  private MembershipChange(Change change) {
    this.change = change;
  }

  /**
   * {@return a change that adds a voter or promotes a learner}
   *
   * @param member as {@code name=host:port}
   * @throws IllegalArgumentException if the member is not in the form {@code name=host:port}
   */
  public static MembershipChange add(String member) {
    return addition(Change.Type.ADD_VOTER, member, /* replaces= */ "");
  }

  /**
   * {@return a change that adds a learner, which receives the log and never votes}
   *
   * @param member as {@code name=host:port}
   * @throws IllegalArgumentException if the member is not in the form {@code name=host:port}
   */
  public static MembershipChange addLearner(String member) {
    return addition(Change.Type.ADD_LEARNER, member, /* replaces= */ "");
  }

  /**
   * {@return a change that replaces a voter with a new member}
   *
   * @param name the voter that leaves
   * @param member as {@code name=host:port}
   * @throws IllegalArgumentException if the name or the member is malformed, or both have the same
   *     name
   */
  public static MembershipChange replace(String name, String member) {
    return addition(Change.Type.ADD_VOTER, member, Names.require("name", name));
  }

  private static MembershipChange addition(Change.Type type, String member, String replaces) {
    Map.Entry<String, InetSocketAddress> parsed = Cluster.parseMember(member);
    String name = parsed.getKey();
    if (name.equals(replaces)) {
      throw new IllegalArgumentException(
          name
              + " cannot replace itself: start it with an empty directory, and it heals by itself");
    }
    String address = Addresses.format(parsed.getValue());
    return new MembershipChange(
        new Change(type, name, address, replaces, Change.NO_BASIS, /* isRetry= */ false));
  }

  /**
   * {@return a change that removes a member}
   *
   * @param name the member
   * @throws IllegalArgumentException if the name is not a valid name of a member
   */
  public static MembershipChange remove(String name) {
    return of(Change.Type.REMOVE, name);
  }

  /**
   * {@return a change that transfers the leadership}
   *
   * @param name the voter that should become the leader
   * @throws IllegalArgumentException if the name is not a valid name of a member
   */
  public static MembershipChange transferLeadership(String name) {
    return of(Change.Type.TRANSFER, name);
  }

  private static MembershipChange of(Change.Type type, String name) {
    return new MembershipChange(
        new Change(
            type,
            Names.require("name", name),
            /* address= */ "",
            /* replaces= */ "",
            Change.NO_BASIS,
            /* isRetry= */ false));
  }

  byte[] encode() {
    return change.encode();
  }

  @Override
  public String toString() {
    return "MembershipChange[" + change.type() + " " + change.name() + "]";
  }
}
