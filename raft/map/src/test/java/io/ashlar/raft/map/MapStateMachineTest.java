package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.raft.RaftClient;
import org.junit.jupiter.api.Test;

class MapStateMachineTest {
  @Test
  void malformedCommandsAndQueriesAreRejected() {
    VirtualGroup group = new VirtualGroup();
    RaftClient client = group.node("alpha").client();

    assertThatThrownBy(() -> group.result(client.callAsync(new byte[] {99})))
        .hasMessageContaining("rejects the command");
    assertThatThrownBy(() -> group.result(client.queryAsync(new byte[] {99})))
        .hasMessageContaining("the query has failed");
    assertThatThrownBy(() -> new MapStateMachine().apply(1, new byte[] {99}))
        .hasMessageContaining("of a newer release");
  }

  @Test
  void mapThatIsUsedAgainDoesNotApplyTheLogTwice() {
    MapStateMachine store = new MapStateMachine();
    VirtualGroup group =
        new VirtualGroup(name -> name.equals("alpha") ? store : new MapStateMachine());
    group.put("alpha", "key", "value");
    group.get("alpha", "key");

    group.restart("alpha");

    group.await(() -> group.node("alpha").failure().isPresent());
    assertThat(group.node("alpha").failure().orElseThrow())
        .hasStackTraceContaining("create a new MapStateMachine");
  }

  @Test
  void chainedTransactionBranchesAccumulateOperations() {
    VirtualGroup group = new VirtualGroup();

    group.result(
        group
            .map("alpha")
            .transactAsync(
                Transaction.when()
                    .then(Operation.put("first", new byte[] {'1'}))
                    .then(Operation.put("second", new byte[] {'2'}))));

    assertThat(group.get("beta", "first") + group.get("beta", "second")).isEqualTo("12");
  }
}
