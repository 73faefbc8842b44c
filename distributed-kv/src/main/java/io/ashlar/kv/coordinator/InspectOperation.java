package io.ashlar.kv.coordinator;

import io.ashlar.kv.Explanation;
import io.ashlar.kv.KvException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.version.LastWriteWins;
import io.ashlar.kv.version.SiblingSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the cells of all replicas of a key, without comparing or repairing them. */
public final class InspectOperation extends Operation {
  private static final int MAX_HURRIES = 25;
  private static final int NODE_SHIFT = 48;

  private final byte[] @Nullable [] cells;
  private final String[] states;
  private int waiting;
  private int hurries;

  /** The time of day by which values have expired. */
  private long startMillis;

  public InspectOperation(Coordinator coordinator, Keyspace space, byte[] key, int quorum) {
    super(coordinator, space, key, quorum);
    cells = new byte[replicas()] @Nullable [];
    states = new String[replicas()];
  }

  @Override
  void start() {
    startMillis = coordinator.wallClock.millis();
    for (int copy = 0; copy < replicas(); copy++) {
      boolean connected = coordinator.neighbours.isConnected(node(copy));
      states[copy] = connected ? "does not answer" : "is not connected";
      waiting |= connected ? bit(copy) : 0;
    }
    checkDone();
    for (int copy = 0; copy < replicas(); copy++) {
      if ((waiting & bit(copy)) != 0) {
        coordinator.out.fetch(node(copy), number, key, 0);
      }
    }
  }

  private void checkDone() {
    if (waiting == 0) {
      succeed(null);
    }
  }

  private void answered(int copy, String state) {
    waiting &= ~bit(copy);
    states[copy] = state;
    checkDone();
  }

  @Override
  void fetched(int copy, boolean same, byte @Nullable [] cell) {
    cells[copy] = cell;
    answered(copy, "");
  }

  @Override
  void rejected(int copy, Rejection reason) {
    answered(copy, reason.text);
  }

  @Override
  void disconnected(int copy) {
    answered(copy, "is not connected");
  }

  @Override
  public void hurry() {
    if (++hurries == MAX_HURRIES) {
      succeed(null);
    }
  }

  /** Returns what was found; called when the result is there. */
  @SuppressWarnings("ReferenceEquality") // merging returns the same object if nothing is added
  public Explanation explanation(String keyText) {
    byte[] newest = null;
    for (byte[] cell : cells) {
      newest =
          newest == null || cell == null ? (cell == null ? newest : cell) : merge(newest, cell);
    }
    List<Explanation.ReplicaState> replicas = new ArrayList<>();
    for (int copy = 0; copy < states.length; copy++) {
      byte[] cell = cells[copy];
      String state = states[copy];
      if (state.isEmpty()) {
        boolean current = newest == null || (cell != null && merge(cell, newest) == cell);
        state = current ? "is current" : "is behind";
      }
      replicas.add(
          new Explanation.ReplicaState(
              coordinator.neighbours.names.get(node(copy)),
              state,
              cell == null ? "no version" : describe(cell)));
    }
    return new Explanation(
        space.spec.name(),
        keyText,
        partition,
        quorum,
        replicas,
        newest == null ? "" : reason(newest));
  }

  private byte[] merge(byte[] one, byte[] other) {
    return space.rules.merge(one, other);
  }

  private String describe(byte[] cell) {
    if (space.spec.siblings()) {
      SiblingSet set = SiblingSet.decode(cell);
      return set.values().size() + " values, " + set;
    }
    int author = (int) (LastWriteWins.actorOf(cell) >>> NODE_SHIFT);
    return HybridLogicalClock.toString(space.rules.timestamp(cell))
        + " by "
        + coordinator.neighbours.names.get(author)
        + (LastWriteWins.isTombstone(cell) ? ", deleted" : hasValue(cell) ? "" : ", expired");
  }

  private boolean hasValue(byte[] cell) {
    return LastWriteWins.valueOf(cell, startMillis) != null;
  }

  private String reason(byte[] newest) {
    if (space.spec.siblings()) {
      return "the values that no writer has replaced: " + describe(newest);
    }
    String what = hasValue(newest) ? "its value, because" : "no value, because";
    return what + " the last version is that of " + describe(newest);
  }

  @Override
  public KvException expired() {
    return coordinator.notEnough(this, 0);
  }

  @Override
  public OperationKind kind() {
    return OperationKind.READ;
  }
}
