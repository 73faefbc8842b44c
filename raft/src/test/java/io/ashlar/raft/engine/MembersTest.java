package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MembersTest {
  private final Members members = Members.of(List.of("beta", "alpha", "c$1"));

  @Test
  void areNumberedInTheOrderOfTheirNames() {
    assertThat(members.names()).containsExactly("alpha", "beta", "c$1");
    assertThat(members.get(2)).hasToString("beta");
  }

  @Test
  void replaceTheirNumbersByNamesInTextsForPeople() {
    assertThat(members.named("member 1 leads")).isEqualTo("alpha leads");
    assertThat(members.named("the connection to leader 3 was lost"))
        .isEqualTo("the connection to c$1 was lost");
    assertThat(members.named("no leader for 21 ticks")).isEqualTo("no leader for 21 ticks");
  }
}
