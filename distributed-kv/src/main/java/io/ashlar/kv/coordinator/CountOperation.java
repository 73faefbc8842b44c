package io.ashlar.kv.coordinator;

import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Message;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;

/** Counts the values of a partition without reading them, if a quorum agrees on its Merkle root. */
public final class CountOperation extends QuorumOperation<OptionalLong> {
  private final int partition;
  private final Set<Long> roots = new HashSet<>();
  private boolean isExact;
  private long count;

  public CountOperation(Coordinator coordinator, Binding binding, int partition) {
    super(coordinator, binding);
    this.partition = partition;
  }

  @Override
  public OperationKind kind() {
    return OperationKind.SCAN;
  }

  @Override
  int size() {
    return 0;
  }

  @Override
  byte[] keyIn(Binding.Bound definition) {
    return KeyLayout.prefix(definition.bucket().id(), partition);
  }

  @Override
  void resume() {
    roots.clear();
    isExact = true;
    startQuery(MAJORITY);
  }

  @Override
  void send(Neighbor replica) {
    Message.count(to(replica, /* size= */ 0), number, key, coordinator.time().earliestMillis());
  }

  @Override
  void accept(int position, Message response) {
    isExact &= response.hasBody();
    count = response.values();
    if (isExact) {
      roots.add(response.body().readLong());
    }
  }

  @Override
  void onQuorum() {
    succeed(isExact && roots.size() == 1 ? OptionalLong.of(count) : OptionalLong.empty());
  }
}
