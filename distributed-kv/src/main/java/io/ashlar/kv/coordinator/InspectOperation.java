package io.ashlar.kv.coordinator;

import static io.ashlar.kv.version.Merge.NO_FLOOR;

import io.ashlar.kv.Explanation;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.Merge;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.bytes.ByteOutput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Asks all current replicas of a key for their cells, and explains them. It changes nothing. */
public final class InspectOperation extends Operation<Explanation> {
  private final byte[] encodedKey;
  private final String keyText;
  private final int readQuorum;

  private final Set<String> awaited = new HashSet<>();
  private final Map<String, @Nullable Cell> cells = new HashMap<>();
  private final Map<String, String> problems = new HashMap<>();
  private Binding.@Nullable Bound bound;
  private int partition;

  public InspectOperation(
      Coordinator coordinator, Binding binding, byte[] encodedKey, String keyText, int readQuorum) {
    super(coordinator, binding);
    this.encodedKey = encodedKey;
    this.keyText = keyText;
    this.readQuorum = readQuorum;
  }

  @Override
  public OperationKind kind() {
    return OperationKind.READ;
  }

  @Override
  int size() {
    return encodedKey.length;
  }

  @Override
  void begin(Binding.Bound next) {
    bound = next;
    byte[] key = KeyLayout.of(next.bucket().id(), next.topology().partitions(), encodedKey);
    partition = KeyLayout.partition(key);
    awaited.clear();
    cells.clear();
    problems.clear();
    coordinator.renumber(this);
    for (int member : next.table().get(partition).current()) {
      Neighbor replica = coordinator.members.neighbor(member);
      if (replica != null) {
        awaited.add(replica.name);
        ByteOutput batch =
            coordinator.links.to(replica, Lane.of(next.bucket().storage()), key.length);
        Message.fetch(batch, number, key, Message.Detail.CELL);
      }
    }
    tick(/* now= */ 0);
  }

  @Override
  boolean hasBegun() {
    return bound != null;
  }

  @Override
  void onResponse(Neighbor from, Message response) {
    awaited.remove(from.name);
    if (response.type == MessageType.REJECTED) {
      problems.put(from.name, response.rejection().text);
    } else {
      cells.put(from.name, response.hasBody() ? response.cell().copy() : null);
    }
    tick(/* now= */ 0);
  }

  @Override
  void onDisconnected(Neighbor neighbor) {
    awaited.remove(neighbor.name);
  }

  /** Ends the call once no response is outstanding. The time is not used. */
  @Override
  void tick(long now) {
    if (awaited.isEmpty()) {
      abort("");
    }
  }

  /** Succeeds with the responses so far, because a missing response is part of the explanation. */
  @Override
  void abort(String circumstance) {
    Binding.Bound definition = Objects.requireNonNull(bound);
    Cell newest = null;
    for (Cell cell : cells.values()) {
      newest = Merge.of(newest, NO_FLOOR, cell, NO_FLOOR);
    }
    ReplicaSet replicas = definition.table().get(partition);
    List<Explanation.ReplicaState> states = new ArrayList<>();
    for (int member : replicas.current()) {
      String name = definition.topology().nameOf(member);
      Cell cell = cells.get(name);
      String state =
          cells.containsKey(name)
              ? Merge.changes(cell, Merge.of(cell, NO_FLOOR, newest, NO_FLOOR))
                  ? "is behind"
                  : "is current"
              : problems.getOrDefault(
                  name, awaited.contains(name) ? "has not responded" : "is not connected");
      String version =
          cell != null
              ? version(definition, cell)
              : cells.containsKey(name) ? "nothing" : "unknown";
      states.add(new Explanation.ReplicaState(name, state, version));
    }
    succeed(
        new Explanation(
            binding.request.name(),
            keyText,
            partition,
            replicas.required(readQuorum),
            states,
            newest == null ? "" : reason(definition, newest)));
  }

  private static String version(Binding.Bound bound, Cell cell) {
    if (cell.hasSiblings()) {
      return SiblingSet.of(cell)
          .describe(
              (actor, counter) -> nameOf(bound, actor) + "=" + Topology.formatCounter(counter));
    }
    String counter =
        bound.bucket().model().isLinearizable()
            ? "version " + Topology.formatCounter(cell.counter())
            : HybridLogicalClock.toString(cell.counter());
    String writer = nameOf(bound, cell.writer());
    return counter
        + " by "
        + writer
        + (cell.isTombstone() ? ", a tombstone" : "")
        + (cell.hasPromise() ? ", with an undecided write" : "");
  }

  private static String nameOf(Binding.Bound bound, long writer) {
    return bound.topology().nameOf((int) (writer >>> Cell.MEMBER_SHIFT));
  }

  private String reason(Binding.Bound definition, Cell newest) {
    if (newest.hasSiblings()) {
      return SiblingSet.of(newest).values().size() + " siblings, which no writer has replaced";
    }
    return (coordinator.isLive(newest) ? "the value of " : "no value, because of ")
        + version(definition, newest)
        + (newest.isTombstone() || coordinator.isLive(newest) ? "" : ", which has expired");
  }
}
