package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.replica.Neighbours;
import io.ashlar.kv.replica.Replica;
import io.ashlar.resilience.ResilienceException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The calls that this node has accepted and that wait for replicas. Confined to the node's thread.
 *
 * <p>Calls are kept in a ring, at the place of their number. So a response finds its call without a
 * hash table, and the calls are in the order in which they began.
 */
public final class Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

  /** After so long, a read asks a further replica. */
  private static final long HURRY_NANOS = Duration.ofMillis(20).toNanos();

  private static final double NANOS_PER_SECOND = 1e9;

  final Neighbours neighbours;
  final Replica replica;
  public final HybridLogicalClock clock;
  final Messages out;
  final InstantSource wallClock;
  private final LongSupplier ticker;
  private final KvStats stats;
  private final @Nullable Operation[] ring;
  private long oldest = 1;
  private long next = 1;
  private int size;

  /** How many cells reads have sent to replicas that lacked them. */
  public long repairs;

  /**
   * The node most recently asked by a read in this turn, or -1. Further reads prefer it, because
   * one batch costs fewer system calls than several.
   */
  int lastAsked = -1;

  /**
   * Creates a coordinator without calls.
   *
   * @param capacity the greatest number of calls at a time, a power of two
   */
  public Coordinator(
      Neighbours neighbours,
      Replica replica,
      HybridLogicalClock clock,
      Messages out,
      InstantSource wallClock,
      LongSupplier ticker,
      KvStats stats,
      int capacity) {
    this.neighbours = neighbours;
    this.replica = replica;
    this.clock = clock;
    this.out = out;
    this.wallClock = wallClock;
    this.ticker = ticker;
    this.stats = stats;
    this.ring = new Operation[2 * capacity];
  }

  /** Returns the operation that carries out a write. */
  public Operation writing(Keyspace space, WriteRequest request) {
    boolean here = space.isReplica(KeyLayout.partition(request.key), neighbours.self);
    return here
        ? new WriteOperation(this, space, request)
        : new ForwardedWrite(this, space, request);
  }

  /** Begins an operation, which may end before this method returns. */
  public void begin(Operation operation, long timeoutNanos) {
    long now = ticker.getAsLong();
    operation.startNanos = now;
    operation.deadlineNanos = now + timeoutNanos;
    operation.hurryNanos = now + HURRY_NANOS;
    if (2 * size >= ring.length) {
      OverloadedException failure =
          new OverloadedException(
              neighbours.ownName(),
              Duration.ofMillis(10),
              describe(operation) + ": the node has " + size + " calls, more are not accepted now");
      stats.add(operation.kind(), failure, 0);
      operation.release();
      operation.result.completeExceptionally(failure);
      return;
    }
    add(operation);
    try {
      operation.start();
    } catch (RuntimeException e) {
      LOG.error("{} failed", describe(operation), e);
      operation.fail(operation.expired()); // It may have sent messages.
    }
  }

  private void add(Operation operation) {
    while (ring[index(next)] != null) {
      next++;
    }
    operation.number = next;
    ring[index(next)] = operation;
    next++;
    size++;
  }

  private int index(long number) {
    return (int) number & (ring.length - 1);
  }

  /** Gives an operation a new number, so that answers to its earlier messages are ignored. */
  void renumber(Operation operation) {
    remove(operation);
    add(operation);
  }

  private void remove(Operation operation) {
    ring[index(operation.number)] = null;
    size--;
  }

  /** Removes an operation; returns false if it has ended before. */
  @SuppressWarnings("ReferenceEquality") // an operation is equal to itself only
  boolean end(Operation operation, @Nullable ResilienceException failure) {
    if (find(operation.number) != operation) {
      return false;
    }
    remove(operation);
    operation.release();
    stats.add(operation.kind(), failure, ticker.getAsLong() - operation.startNanos);
    return true;
  }

  private @Nullable Operation find(long number) {
    Operation operation = ring[index(number)];
    return operation != null && operation.number == number ? operation : null;
  }

  /** Returns whether any operation waits. */
  public boolean isBusy() {
    return size > 0;
  }

  int size() {
    return size;
  }

  /** Returns how many cells reads have sent to replicas that lacked them. */
  public long repairs() {
    return repairs;
  }

  /** Returns the operation that carries out a write which another node has forwarded. */
  public Operation writingHere(Keyspace space, WriteRequest request) {
    return new WriteOperation(this, space, request);
  }

  // Answers

  public void stored(int node, long call, long newer) {
    Operation operation = find(call);
    int copy = operation == null ? -1 : operation.space.copyOf(operation.partition, node);
    if (operation != null && copy >= 0) {
      operation.stored(copy, newer);
    }
  }

  public void fetched(int node, long call, boolean same, byte @Nullable [] cell) {
    Operation operation = find(call);
    int copy = operation == null ? -1 : operation.space.copyOf(operation.partition, node);
    if (operation != null && copy >= 0) {
      operation.fetched(copy, same, cell);
    }
  }

  public void rejected(int node, long call, Rejection reason) {
    Operation operation = find(call);
    int copy = operation == null ? -1 : operation.space.copyOf(operation.partition, node);
    if (operation != null && copy >= 0) {
      operation.rejecter = node;
      operation.rejection = reason;
      operation.rejected(copy, reason);
    }
  }

  public void written(long call, @Nullable ResilienceException failure) {
    Operation operation = find(call);
    if (operation instanceof ForwardedWrite && failure == null) {
      operation.succeed(null);
    } else if (operation instanceof ForwardedWrite forwarded && failure != null) {
      forwarded.failed(failure);
    }
  }

  // Events

  public void connected(int node, boolean restarted) {
    forEach(operation -> {
      int copy = operation.space.copyOf(operation.partition, node);
      if (copy >= 0) {
        operation.connected(copy, restarted);
      }
    });
  }

  public void disconnected(int node) {
    forEach(operation -> {
      int copy = operation.space.copyOf(operation.partition, node);
      if (copy >= 0) {
        operation.disconnected(copy);
      }
    });
  }

  /**
   * Passes all operations to an action, in the order in which they began. If one waits for seconds,
   * millions of numbers may follow it, but there are never more operations than places.
   */
  private void forEach(Consumer<Operation> action) {
    List<Operation> present = new ArrayList<>(size);
    long end = Math.min(next, oldest + ring.length);
    for (long number = oldest; number < end; number++) {
      Operation operation = ring[index(number)];
      if (operation != null) {
        present.add(operation);
      }
    }
    present.sort(Comparator.comparingLong(operation -> operation.number));
    present.forEach(action);
  }

  /** Ends operations whose time is up, and hurries those that take long. */
  public void tick() {
    while (oldest < next && find(oldest) == null) {
      oldest++;
    }
    long now = ticker.getAsLong();
    forEach(operation -> {
      if (operation.deadlineNanos - now <= 0) {
        operation.fail(operation.expired());
      } else if (operation.hurryNanos - now <= 0) {
        operation.hurryNanos = now + HURRY_NANOS;
        operation.hurry();
      }
    });
  }

  /** The messages so far have been sent, so the next read may choose any replica. */
  public void endTurn() {
    lastAsked = -1;
  }

  /** Fails all operations. */
  public void close() {
    forEach(operation -> operation.fail(operation.expired()));
  }

  /** Returns whether this node's time of day contradicts that of the others. */
  boolean isSkewed() {
    return isSkewed(ticker.getAsLong());
  }

  /** The same for a caller that has just read the ticker. */
  boolean isSkewed(long now) {
    return neighbours.isSkewed(wallClock.millis(), now);
  }

  // Messages of exceptions

  String describe(Operation operation) {
    return (operation.kind() == OperationKind.READ ? "reading from " : "writing to ")
        + operation.space.spec.name();
  }

  String seconds(Operation operation) {
    return String.valueOf((ticker.getAsLong() - operation.startNanos) / NANOS_PER_SECOND);
  }

  KvException notEnough(Operation operation, int available) {
    List<String> replicas = new ArrayList<>();
    for (int copy = 0; copy < operation.replicas(); copy++) {
      replicas.add(neighbours.describe(operation.node(copy)));
    }
    boolean isRead = operation.kind() == OperationKind.READ;
    Rejection rejection = operation.rejection;
    String reason =
        rejection == null
            ? ""
            : neighbours.names.get(operation.rejecter) + " " + rejection.text + ". ";
    return new NotEnoughReplicasException(
        operation.quorum,
        available,
        describe(operation)
            + ": "
            + available
            + " of "
            + operation.quorum
            + " required replicas "
            + (isRead
                ? "have answered or can be reached. "
                : "can be reached. Nothing was written. ")
            + reason
            + "The replicas are "
            + String.join(", ", replicas)
            + ". Repeat the call when more of them are back");
  }
}
