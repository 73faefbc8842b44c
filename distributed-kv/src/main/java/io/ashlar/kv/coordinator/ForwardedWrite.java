package io.ashlar.kv.coordinator;

import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.KvException;
import io.ashlar.kv.UnknownWriteOutcomeException;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.resilience.ResilienceException;

/** A write that a replica coordinates for this node, which is none. */
final class ForwardedWrite extends Operation {
  private final WriteRequest request;
  private int chosen = -1;

  ForwardedWrite(Coordinator coordinator, Keyspace space, WriteRequest request) {
    super(coordinator, space, request.key, request.quorum);
    this.request = request;
  }

  @Override
  public int size() {
    return request.size();
  }

  @Override
  void start() {
    int reachable = 0;
    for (int copy = replicas() - 1; copy >= 0; copy--) {
      if (coordinator.neighbours.isReachable(node(copy))) {
        reachable++;
        chosen = copy;
      }
    }
    if (reachable < quorum) {
      fail(coordinator.notEnough(this, reachable));
    } else {
      coordinator.out.write(node(chosen), number, request);
    }
  }

  /** The chosen replica reports a failure. If its clock is wrong, it has written nothing. */
  void failed(ResilienceException failure) {
    if (failure instanceof ClockSkewException) {
      for (int copy = chosen + 1; copy < replicas(); copy++) {
        if (coordinator.neighbours.isReachable(node(copy))) {
          chosen = copy;
          coordinator.out.write(node(chosen), number, request);
          return;
        }
      }
    }
    fail(failure);
  }

  @Override
  void disconnected(int copy) {
    if (copy == chosen) {
      fail(unknownOutcome("the connection with it has ended"));
    }
  }

  @Override
  public KvException expired() {
    return unknownOutcome("it has not answered within " + coordinator.seconds(this) + " s");
  }

  private KvException unknownOutcome(String reason) {
    return new UnknownWriteOutcomeException(
        0,
        quorum,
        coordinator.describe(this)
            + ": the write was given to "
            + coordinator.neighbours.names.get(node(chosen))
            + ", but "
            + reason
            + ". It may exist: read the key, or repeat the write");
  }

  @Override
  public OperationKind kind() {
    return OperationKind.WRITE;
  }
}
