package io.ashlar.kv;

import io.ashlar.resilience.Deadline;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits for replicas. Belongs to the node's thread; the future may be used by any.
 *
 * <p>Replicas are numbered as the copies of the key's partition, so that a set of them is a number
 * with one bit for each.
 */
abstract class Operation {
  final Coordinator coordinator;
  final Keyspace space;
  final byte[] key;
  final int partition;
  final int quorum;
  final CompletableFuture<byte @Nullable []> result = new CompletableFuture<>();

  /** The number by which answers find this operation. */
  long number;

  /** How long the operation may take once it has begun. */
  long timeoutNanos;

  /** Also limits the wait for the start of the node. */
  @Nullable Deadline callerDeadline;

  /** Learns of the end, if a caller on this node has begun the call. */
  @Nullable Admission admission;

  long startNanos;
  long deadlineNanos;

  /** When the operation looks for further replicas; moves on each time. */
  long hurryNanos;

  /** The last refusal, and the node that it came from, for the message of a failure. */
  @Nullable Refusal refusal;

  int refuser;

  Operation(Coordinator coordinator, Keyspace space, byte[] key, int quorum) {
    this.coordinator = coordinator;
    this.space = space;
    this.key = key;
    this.partition = KeyLayout.partition(key);
    this.quorum = quorum;
  }

  int node(int copy) {
    return space.table.hostIndex(partition, copy);
  }

  int copies() {
    return space.table.copies();
  }

  /** Sends the first messages. */
  abstract void start();

  /** A replica has the cell that it was sent, or a newer one. */
  void stored(int copy, long newer) {}

  /** A replica has answered with its cell. */
  void fetched(int copy, boolean same, byte @Nullable [] cell) {}

  /** A replica does not do what it was asked for. */
  void refused(int copy, Refusal reason) {}

  /** A connection with a replica has begun; messages before it may be lost. */
  void connected(int copy, boolean restarted) {}

  /** The connection with a replica has ended. */
  void disconnected(int copy) {}

  /** The replicas take long. */
  void hurry() {}

  /** Returns the failure of an operation whose time is up. */
  abstract KvException expired();

  /** Returns the kind of operation, for metrics and messages. */
  abstract OperationKind kind();

  /** Returns the size of the value that is written. */
  int size() {
    return 0;
  }

  /** Makes room for another call. Called once, before the result is known. */
  final void release() {
    if (admission != null) {
      admission.release(size());
    }
  }

  final void succeed(byte @Nullable [] cell) {
    if (coordinator.end(this, null)) {
      result.complete(cell);
    }
  }

  final void fail(KvException failure) {
    if (coordinator.end(this, failure)) {
      result.completeExceptionally(failure);
    }
  }

  static int bit(int copy) {
    return 1 << copy;
  }
}
