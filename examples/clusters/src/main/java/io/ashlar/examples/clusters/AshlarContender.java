package io.ashlar.examples.clusters;

import io.ashlar.network.Cluster;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.tool.RaftTool;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The Raft tool's servers and a {@link RaftClient}, all with their default options. */
final class AshlarContender implements Contender {
  /** A member that lags behind by more than this many entries is still catching up. */
  private static final int MAX_LAG = 20;

  private static final String MEMBERS =
      IntStream.range(0, Hosts.COUNT)
          .mapToObj(host -> Hosts.name(host) + "=" + Hosts.address(host) + ":7100")
          .collect(Collectors.joining(","));

  private final RaftClient client = RaftClient.connect(Cluster.ofClient(MEMBERS));
  private final ReplicatedMap map = ReplicatedMap.of(client);

  @Override
  public String name() {
    return "Ashlar";
  }

  @Override
  public List<String> command(int host, Path directory) {
    return FailoverComparison.java(
        RaftTool.class,
        "server",
        "--self=" + Hosts.name(host),
        "--directory=" + directory,
        "--members=" + MEMBERS);
  }

  @Override
  public OptionalInt undisputedLeader() {
    try {
      List<GroupMember> members = client.members();
      if (!members.stream().allMatch(member -> member.isConnected() && member.lag() <= MAX_LAG)) {
        return OptionalInt.empty();
      }
      return members.stream()
          .filter(member -> member.role() == GroupMember.Role.LEADER)
          .flatMapToInt(leader ->
              IntStream.range(0, Hosts.COUNT)
                  .filter(host -> Hosts.name(host).equals(leader.name())))
          .findAny();
    } catch (RaftException e) {
      return OptionalInt.empty();
    }
  }

  @Override
  public boolean write() {
    try {
      map.put("key", new byte[1]);
      return true;
    } catch (RaftException e) {
      return false;
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
