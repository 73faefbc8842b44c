package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Followers learn of new leaders and new members, too. */
class GroupListenersTest {
  private final VirtualGroup group = new VirtualGroup();

  @Test
  void followerIsToldOfEachChangeOfTheLeader() {
    String first = group.leader();
    String follower = group.followers().get(0);
    String second = group.followers().get(1);
    List<Optional<String>> leaders = new ArrayList<>();
    group.node(follower).leadership().onLeaderChange(leaders::add);

    group.result(
        group.node(first).client().changeAsync(MembershipChange.transferLeadership(second)));
    group.run(1_000);

    assertThat(leaders).containsExactly(Optional.of(first), Optional.empty(), Optional.of(second));
  }

  @Test
  void followerIsToldOfCommittedMembershipsOnly() {
    String leader = group.leader();
    String follower = group.followers().get(0);
    String removed = group.followers().get(1);
    List<List<String>> memberships = new ArrayList<>();
    group
        .node(follower)
        .onMembershipChange(
            members -> memberships.add(members.stream().map(GroupMember::name).toList()));

    group.result(group.node(leader).client().changeAsync(MembershipChange.remove(removed)));
    group.run(1_000);

    assertThat(memberships).hasSize(2);
    assertThat(memberships.get(0)).containsExactlyElementsOf(VirtualNodes.NAMES);
    assertThat(memberships.get(1)).containsExactlyInAnyOrder(leader, follower);
  }
}
