package io.ashlar.kv.coordinator;

import static io.ashlar.kv.coordinator.Positions.NONE;
import static io.ashlar.kv.coordinator.Positions.contains;
import static io.ashlar.kv.coordinator.Positions.first;
import static io.ashlar.kv.coordinator.Positions.intersection;
import static io.ashlar.kv.coordinator.Positions.only;
import static io.ashlar.kv.coordinator.Positions.union;
import static io.ashlar.kv.coordinator.Positions.without;
import static io.ashlar.kv.protocol.Message.NO_CALL;
import static io.ashlar.kv.topology.ReplicaSet.MAJORITY;
import static io.ashlar.kv.version.Merge.NO_FLOOR;

import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.Message.Detail;
import io.ashlar.kv.protocol.Message.Priority;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.Merge;
import io.ashlar.network.bytes.ByteInput;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key from a quorum, and repairs the replicas that are behind.
 *
 * <p>In a linearizable bucket the result may stem from a write in progress. If it were returned
 * while only a minority has it, the next read could miss it. So the read first writes it back,
 * unless a quorum has it already (H. Attiya, A. Bar-Noy and D. Dolev, <i>Sharing Memory Robustly in
 * Message-Passing Systems</i>, JACM 1995).
 *
 * <p>In a conditional bucket, that write-back repeats the accept round of a {@link Proposal}. If a
 * replica has promised a greater ballot, the value may still be discarded, so the read goes to the
 * key's {@link Proposer}.
 */
public final class ReadOperation extends KeyOperation<ReadOperation.Result> {
  /**
   * The newest cell of a key. Its value is kept apart, so that it is copied only once.
   *
   * @param cell null if the key is absent; without its value, unless it has siblings
   * @param value empty for a tombstone and for siblings
   * @param isLive whether there is a value that has not expired
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Result(@Nullable Cell cell, byte[] value, boolean isLive) {
    /** Returns a copy of the cell with its value, or a tombstone if there is no live one. */
    public Cell whole() {
      return isLive && cell != null ? cell.withValue(value) : Cell.tombstone();
    }
  }

  private static final byte[] NO_VALUE = {};

  /** The digest of an absent cell. */
  private static final long NO_DIGEST = 0;

  private final int readQuorum;

  /**
   * The detail of responses for a large cell. With {@link Detail#DIGEST}, one of them still sends
   * the cell. If the responses differ, the read is repeated with {@link Detail#CELL}.
   */
  private Detail detail = Detail.DIGEST;

  /** The header that a replica has sent in place of its cell, or null. */
  private @Nullable Cell header;

  private boolean hasRequestedCell;
  private boolean needsRetry;

  /** Whether a full disk has rejected a write-back, so that the next one may use reserved space. */
  private boolean isUrgent;

  private int reservedResponseBytes;
  private @Nullable Cell merged;
  private byte[] value = NO_VALUE;

  /** The digest of the merged cell including its value, or {@link #NO_DIGEST}. */
  private long mergedDigest;

  private long purgeFloor;

  /** The digest of each replica's cell, or {@link #NO_DIGEST}. */
  private long[] digests = {};

  /** The replicas that have sent only a digest. */
  private int digestOnly;

  /** Creates a read. The quorum may be {@code ReplicaSet.MAJORITY}. */
  public ReadOperation(
      Coordinator coordinator, Binding binding, byte[] encodedKey, int readQuorum) {
    super(coordinator, binding, OperationKind.READ, encodedKey);
    this.readQuorum = readQuorum;
  }

  /** Makes this a read whose result may lack the value, but has the header of its cell. */
  public ReadOperation withoutValue() {
    detail = Detail.HEADER;
    return this;
  }

  @Override
  int size() {
    return encodedKey.length;
  }

  @Override
  void resume() {
    merged = null;
    header = null;
    value = NO_VALUE;
    mergedDigest = NO_DIGEST;
    purgeFloor = NO_FLOOR;
    digests = new long[replicas.size()];
    digestOnly = NONE;
    hasRequestedCell = false;
    startQuery(atLeastMajority(readQuorum));
  }

  /**
   * Reserves memory for the expected cell size, so that replicas do not read a cell that this call
   * would have to reject for lack of memory.
   */
  @Override
  boolean tryPrepareRequests() {
    return detail == Detail.HEADER || tryReserveUpTo(binding.cellBytes);
  }

  private boolean tryReserveUpTo(int bytes) {
    int more = bytes - reservedResponseBytes;
    reservedResponseBytes = Math.max(reservedResponseBytes, bytes);
    return tryReserve(more);
  }

  @Override
  void send(Neighbor replica) {
    if (isUpdating()) {
      store(replica, number);
    } else if (isForwarding()) {
      propose(replica, Swap.READ);
    } else {
      boolean isFirst = detail == Detail.DIGEST && !hasRequestedCell;
      Message.fetch(to(replica, /* size= */ 0), number, key, isFirst ? Detail.CELL : detail);
      hasRequestedCell = true;
    }
  }

  private void store(Neighbor replica, long call) {
    Cell cell = Objects.requireNonNull(merged).withValue(value);
    Priority priority = isUrgent && isUpdating() ? Priority.URGENT : Priority.ADMITTED;
    Message.store(to(replica, cell.length), call, key, priority, cell);
  }

  @Override
  void accept(int position, Message response) {
    if (isUpdating()) {
      return;
    } else if (response.type == MessageType.DIGEST) {
      ByteInput body = response.body();
      digests[position] = body.readLong();
      if (body.remaining() > 0) {
        header = Cell.checked(body.array(), body.position(), body.remaining()).copy();
      }
      digestOnly = union(digestOnly, only(position));
      return;
    }
    Cell cell = response.hasBody() ? response.cell() : null;
    if (isForwarding()) {
      keep(tryReserveUpTo(response.cell().length) ? cell : null);
      return;
    }
    digests[position] = digestOf(cell);
    binding.cellBytes = cell == null ? binding.cellBytes : cell.length;
    // Replicas usually agree, and then there is nothing to merge or copy.
    if (digests[position] != mergedDigest) {
      Cell known = merged == null ? null : merged.withValue(value);
      Cell next = Merge.of(known, purgeFloor, cell, response.purgeFloor());
      if (Merge.changes(known, next) && (next == null || tryReserveUpTo(next.length))) {
        keep(next);
        mergedDigest = Merge.changes(cell, next) ? digestOf(next) : digests[position];
      }
    }
    purgeFloor = Math.max(purgeFloor, response.purgeFloor());
  }

  private static long digestOf(@Nullable Cell cell) {
    return cell == null ? NO_DIGEST : cell.digest();
  }

  /** Copies a cell, because the bytes of its message will be reused. */
  private void keep(@Nullable Cell view) {
    value = NO_VALUE;
    if (view == null) {
      merged = null;
    } else if (view.isTombstone() || view.hasSiblings()) {
      merged = view.copy();
    } else {
      merged = view.copyWithoutValue();
      value = view.copyValue();
    }
  }

  @Override
  void onQuorum() {
    Cell cell = merged;
    if (!isQuerying()) {
      finish(cell);
      return;
    } else if (cell != null && cell.hasPromise()) {
      // A proposal may still discard this value, so only the proposer can tell whether it stands.
      forwardToProposer();
      return;
    }
    // The holders are the replicas that already have the newest cell.
    int holders = holdersOf(mergedDigest);
    if (header != null && !header.hasPromise() && isUnanimous()) {
      coordinator.observe(bound, header);
      finish(header); // The whole quorum has this cell, so there is nothing to merge or repair.
    } else if (without(digestOnly, holders) != NONE) {
      // A digest differs from the known cell, and only the cell behind it shows which is newer.
      detail = Detail.CELL;
      resume();
    } else if (cell == null || cell.counter() <= purgeFloor) {
      finish(cell); // All replicas have everything up to the purge floor.
    } else if (bound.bucket().model().isLinearizable() && !replicas.isQuorum(holders, MAJORITY)) {
      // A later read could miss a cell that only a minority has, so a majority must store it first.
      if (canSend(cell)) {
        coordinator.stats.addRepair();
        writeBack(holders);
      } else {
        needsRetry = true; // The read is repeated until anti-entropy has spread the cell.
      }
    } else {
      // The result is settled, so the read repair does not wait for responses.
      int behind = without(intersection(responders(), replicas.currentMask()), holders);
      repair(canSend(cell) ? behind : NONE);
      coordinator.observe(bound, cell);
      finish(cell);
    }
  }

  private int holdersOf(long digest) {
    int holders = NONE;
    for (int position = 0; position < digests.length; position++) {
      if (contains(responders(), position) && digests[position] == digest) {
        holders = union(holders, only(position));
      }
    }
    return holders;
  }

  private boolean isUnanimous() {
    return holdersOf(digests[first(responders())]) == responders();
  }

  private void writeBack(int holders) {
    startRound(start -> new QuorumRound.Update(start, holders), MAJORITY);
  }

  private boolean canSend(Cell cell) {
    return cell.length + value.length <= Message.MAX_CLIENT_BODY
        || !coordinator.links.self().isClient();
  }

  private void finish(@Nullable Cell cell) {
    succeed(new Result(cell, value, cell != null && coordinator.isLive(cell)));
  }

  private void repair(int behind) {
    for (int left = behind; left != NONE; left = without(left, only(first(left)))) {
      Neighbor replica = coordinator.members.neighbor(replicas.member(first(left)));
      if (replica != null && !coordinator.links.isCongested(replica)) {
        coordinator.stats.addRepair();
        store(replica, NO_CALL);
      }
    }
  }

  /**
   * Retries or forwards the read after a rejected write-back. Either the key has changed meanwhile,
   * or the replica accepts this cell only from anti-entropy.
   */
  @Override
  void onOutdated(long counter) {
    if (isUpdating() && bound.bucket().model() == Model.CONDITIONAL) {
      needsRetry = false;
      forwardToProposer();
    } else {
      needsRetry = true;
    }
  }

  /**
   * Repeats the read with a write-back that may use the reserved disk space, unless the other
   * replicas complete it first. If every write-back could use that space, reads would fill the disk
   * of a lagging replica.
   */
  @Override
  void onDiskFull() {
    needsRetry |= !isUrgent;
    isUrgent = true;
  }

  @Override
  void tick(long now) {
    if (needsRetry) {
      needsRetry = false;
      resume();
    } else {
      super.tick(now);
    }
  }

  @Override
  boolean canRecover() {
    return needsRetry;
  }
}
