package io.ashlar.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.wire.ForwardedResult;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ForwardingTest {
  @Test
  void everyOutcomeReachesTheCallerOfAFollower() {
    List<ProposalResult> outcomes =
        List.of(
            new ProposalResult.NotLeader(Optional.empty()),
            new ProposalResult.NotLeader(Optional.of("beta")),
            new ProposalResult.Dropped("too many commands"),
            new ProposalResult.Unknown("the leader was replaced"));
    for (ProposalResult outcome : outcomes) {
      assertThat(Forwarding.decode(Forwarding.encode(7, outcome))).isEqualTo(outcome);
    }

    byte[] bytes = {1, 2, 3};
    ForwardedResult committed = Forwarding.encode(7, new ProposalResult.Committed(99, bytes));

    assertThat(committed.number()).isEqualTo(7);
    assertThat(Forwarding.decode(committed))
        .isInstanceOfSatisfying(
            ProposalResult.Committed.class,
            result -> {
              assertThat(result.index()).isEqualTo(99);
              assertThat(result.result()).isEqualTo(bytes);
            });
  }

  /** A frame that is too long would end the connection between the leader and the follower. */
  @Test
  void resultThatDoesNotFitIntoAFrameIsReplacedByAnExplanation() {
    byte[] result = new byte[(8 << 20) + 1];

    ProposalResult response =
        Forwarding.decode(Forwarding.encode(7, new ProposalResult.Committed(99, result)));

    assertThat(response)
        .isEqualTo(
            new ProposalResult.Unknown(
                "the command was applied, but its result has 8388609 bytes, and another member gets"
                    + " at most 8388608"));
  }
}
