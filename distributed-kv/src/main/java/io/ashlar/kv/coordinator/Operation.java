package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.ResilienceException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits for replicas. Confined to the node's thread; the future may be used by any.
 *
 * <p>Replicas are numbered as the replicas of the key's partition, so that a set of them is a
 * number with one bit for each.
 */
public abstract class Operation {
  final Coordinator coordinator;
  final Keyspace space;
  public final byte[] key;
  final int partition;
  final int quorum;
  public final CompletableFuture<byte @Nullable []> result = new CompletableFuture<>();

  /** The number by which responses find this operation. */
  public long number;

  /** How long the operation may take once it has begun. */
  private long timeoutNanos;

  /** Also limits the wait for the start of the node. */
  private @Nullable Deadline callerDeadline;

  /** Learns of the end, if a caller on this node has begun the call. */
  private @Nullable Admission admission;

  long startNanos;
  long deadlineNanos;

  /** When the operation looks for further replicas; moves on each time. */
  long hurryNanos;

  /** The last rejection, and the node that it came from, for the message of a failure. */
  @Nullable Rejection rejection;

  int rejecter;

  Operation(Coordinator coordinator, Keyspace space, byte[] key, int quorum) {
    this.coordinator = coordinator;
    this.space = space;
    this.key = key;
    this.partition = KeyLayout.partition(key);
    this.quorum = quorum;
  }

  /** Notes that a caller on this node has begun the call, and holds a permit for it. */
  public final void admit(Admission permits, long timeout, @Nullable Deadline deadline) {
    admission = permits;
    timeoutNanos = timeout;
    callerDeadline = deadline;
  }

  public final long timeoutNanos() {
    return timeoutNanos;
  }

  public final @Nullable Deadline callerDeadline() {
    return callerDeadline;
  }

  int node(int copy) {
    return space.table.hostIndex(partition, copy);
  }

  int replicas() {
    return space.table.replicas();
  }

  /** Sends the first messages. */
  abstract void start();

  /** A replica has the cell that it was sent, or a newer one. */
  void stored(int copy, long newer) {}

  /** A replica has answered with its cell. */
  void fetched(int copy, boolean same, byte @Nullable [] cell) {}

  /** A replica does not do what it was asked for. */
  void rejected(int copy, Rejection reason) {}

  /** A connection with a replica has begun; messages before it may be lost. */
  void connected(int copy, boolean restarted) {}

  /** The connection with a replica has ended. */
  void disconnected(int copy) {}

  /** The replicas take long. */
  public void hurry() {}

  /** Returns the failure of an operation whose time is up. */
  public abstract KvException expired();

  /** Returns the kind of operation, for metrics and messages. */
  public abstract OperationKind kind();

  /** Returns the size of the value that is written. */
  public int size() {
    return 0;
  }

  /** Makes room for another call. Called once, before the result is known. */
  public final void release() {
    if (admission != null) {
      admission.release(size());
    }
  }

  final void succeed(byte @Nullable [] cell) {
    if (coordinator.end(this, null)) {
      result.complete(cell);
    }
  }

  final void fail(ResilienceException failure) {
    if (coordinator.end(this, failure)) {
      result.completeExceptionally(failure);
    }
  }

  static int bit(int copy) {
    return 1 << copy;
  }
}
