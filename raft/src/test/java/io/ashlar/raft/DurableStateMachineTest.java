package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A state machine that keeps its sum and its index outside the member's directory. */
class DurableStateMachineTest {
  private final Map<String, Sum> disks = new HashMap<>();
  private final VirtualGroup group =
      new VirtualGroup((node, options) ->
          options.stateMachine(disks.computeIfAbsent(node.name(), name -> new Sum())));

  private static final class Sum implements DurableStateMachine {
    long sum;
    long index;
    int calls;

    @Override
    public byte[] apply(long next, byte[] command) {
      calls++;
      index = next;
      sum += command[0];
      return Long.toString(sum).getBytes(UTF_8);
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public void clear() {
      sum = 0;
      index = 0;
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      List<String> copy = List.of("" + sum, "" + index);
      return () -> Files.write(folder.resolve("sum"), copy);
    }

    @Override
    public void restore(Path folder) throws IOException {
      calls++;
      List<String> lines = Files.readAllLines(folder.resolve("sum"));
      sum = Long.parseLong(lines.get(0));
      index = Long.parseLong(lines.get(1));
    }
  }

  private void add(String member) {
    group.result(group.node(member).client().callAsync(new byte[] {1}));
  }

  private long sumOn(String member) {
    return group.result(group.node(member).read(() -> disks.get(member).sum));
  }

  @Test
  void restartNeitherRestoresNorReplays() {
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(1);
    group.result(group.node("beta").snapshot());
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(2);

    group.restart("beta");
    add("alpha"); // in the session from before the restart

    assertThat(sumOn("beta")).isEqualTo(3);
    assertThat(disks.get("beta").calls).isEqualTo(3);
  }

  @Test
  void stateThatHasLostItsLastWritesCatchesUp() {
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(1);
    group.result(group.node("beta").snapshot());
    add("alpha");

    group.restart("beta", directory -> disks.get("beta").clear());

    assertThat(sumOn("beta")).isEqualTo(2);
  }

  @Test
  void stateWithoutItsLogIsNotTrusted() {
    add("alpha");
    assertThat(sumOn("beta")).isEqualTo(1);
    disks.get("beta").sum = 900;

    group.restart("beta", SnapshotStore::delete);

    assertThat(sumOn("beta")).isEqualTo(1);
  }
}
