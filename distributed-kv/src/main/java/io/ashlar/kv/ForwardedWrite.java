package io.ashlar.kv;

/** A write that a replica coordinates for this node, which is none. */
final class ForwardedWrite extends Operation {
  private final WriteRequest request;
  private int chosen = -1;

  ForwardedWrite(Coordinator coordinator, Keyspace space, WriteRequest request) {
    super(coordinator, space, request.key, request.quorum);
    this.request = request;
  }

  @Override
  int size() {
    return request.size();
  }

  @Override
  void start() {
    int reachable = 0;
    for (int copy = copies() - 1; copy >= 0; copy--) {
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
  void failed(KvException failure) {
    if (failure instanceof ClockSkewException) {
      for (int copy = chosen + 1; copy < copies(); copy++) {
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
      fail(uncertain("the connection with it has ended"));
    }
  }

  @Override
  KvException expired() {
    return uncertain("it has not answered within " + coordinator.seconds(this) + " s");
  }

  private KvException uncertain(String reason) {
    return new WriteUncertainException(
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
  OperationKind kind() {
    return OperationKind.WRITE;
  }
}
