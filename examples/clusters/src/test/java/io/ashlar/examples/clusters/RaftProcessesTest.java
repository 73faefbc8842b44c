package io.ashlar.examples.clusters;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.raft.GroupMember;
import io.ashlar.testkit.Tier;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three real processes under load. */
class RaftProcessesTest {
  private static final int CYCLES = Integer.getInteger("ashlar.raft.kills", Tier.select(2, 2, 30));

  @Test
  @Tag("long")
  void killsWithEmptiedDirectoriesAndRollingChangesLoseNothing() throws IOException {
    List<String> names = List.of("a", "b", "c");
    try (RaftGroup group = new RaftGroup()) {
      for (int cycle = 0; cycle < CYCLES; cycle++) {
        group.awaitWrites(100);
        group.wipe(cycle % 2 == 0 ? leaderOf(group) : names.get(cycle % 3));
      }
      System.out.println(CYCLES + " kills; the last stopped writes for " + group.awaitWrites(100));
      for (String name : names) {
        group.servers().stop(name);
        group.start(name);
        Waits.until(name + " has restarted", () -> group.isVoter(name, Set.of()));
      }
      System.out.println("a rolling restart stopped writes for " + group.awaitWrites(100));
      for (String name : names) {
        group.client().replace(name, group.launch(name + 2));
        group.retire(name);
      }
      System.out.println("a rolling replacement stopped writes for " + group.awaitWrites(100));

      System.out.println(group.acknowledged() + " writes were acknowledged");
      assertThat(group.lost()).isZero();
      assertThat(group.failed()).isZero();
    }
  }

  private static String leaderOf(RaftGroup group) {
    return group.client().members().stream()
        .filter(member -> member.role() == GroupMember.Role.LEADER)
        .findFirst()
        .orElseThrow()
        .name();
  }

  @Test
  void demoOfTheReadme() throws IOException {
    StringWriter out = new StringWriter();
    String input =
        "kill b\nkill c\nstart c\nwipe b\nadd d\nremove a\nmembers\nkill x\nhelp\nquit\n";

    try (RaftGroup group = new RaftGroup()) {
      new RaftDemo(group, new PrintWriter(out)).run(new BufferedReader(new StringReader(input)));
    }

    System.out.println(out);
    assertThat(out.toString())
        .contains(
            "Writes stood still for",
            "lost 0, failed 0",
            "No majority runs",
            "x is not among",
            "  d localhost")
        .doesNotContainPattern("lost [1-9]");
  }
}
