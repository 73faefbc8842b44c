package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.storage.MerkleTree;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.Merge;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import org.jspecify.annotations.Nullable;

/** Answers the requests of coordinators. */
final class CallServer {
  /** A smaller cell is always sent, because its digest would save little. */
  private static final int SMALL_CELL = 256;

  private static final int MAX_SIBLING_BYTES = 1 << 24;

  private final Holdings holdings;
  private final Outbox outbox;

  /** The last counter of a sibling from this actor. It survives the move of a shard. */
  private long lastDot;

  /** The sender of the present request, and the number of its call. */
  private String peer = "";

  private long call;

  CallServer(Holdings holdings, Outbox outbox) {
    this.holdings = holdings;
    this.outbox = outbox;
  }

  void handle(String sender, long epoch, Message request) {
    peer = sender;
    call = request.call;
    HeldShard held = epoch == holdings.topology.epoch() ? holdings.find(request.key) : null;
    if (held == null) {
      reject(Rejection.OTHER_EPOCH);
    } else if (request.type == MessageType.STORE) {
      store(held, keyOf(request), request.cell(), request.number != 0);
    } else if (!holdings.isServing() || !held.isCurrent) {
      reject(Rejection.CATCHING_UP);
    } else {
      switch (request.type) {
        case PROBE -> probe(held.shard, request.number);
        case FETCH -> fetch(held.shard, keyOf(request), request.number != 0);
        case WRITE -> write(held, keyOf(request), request.body());
        case SCAN -> scan(held.shard, request.key);
        default -> count(held.shard);
      }
    }
  }

  private static byte[] keyOf(Message request) {
    if (request.key.length < KeyLayout.HEADER_SIZE) {
      throw new CodecException("a key of " + request.key.length + " bytes is malformed");
    }
    return request.key;
  }

  private ByteOutput response(int size) {
    return outbox.to(peer, Lane.COORDINATOR, size);
  }

  private void reject(Rejection reason) {
    Message.reject(response(0), call, 0, reason);
  }

  /** Rejects the request unless a response of this size can be sent now. */
  private boolean admits(int size) {
    if (size > Message.MAX_CLIENT_BODY && peer.startsWith("#")) {
      reject(Rejection.TOO_LARGE);
      return false;
    } else if (size > SMALL_CELL && outbox.isCongested(peer)) {
      reject(Rejection.BUSY);
      return false;
    }
    return true;
  }

  /** Reports a full store already now, so that the write fails before it has any effect. */
  private void probe(Shard shard, long size) {
    if (size > 0 && !holdings.store.fitsWrite(size)) {
      reject(Rejection.FULL);
    } else {
      Message.write(response(0), MessageType.OK, call, null, shard.high());
    }
  }

  private void fetch(Shard shard, byte[] key, boolean wantsCell) {
    if (holdings.lane == Lane.DISK && outbox.isCongested(peer)) {
      reject(Rejection.BUSY); // before the read, which costs more than the response
      return;
    }
    Cell cell = shard.get(key);
    if (cell == null) {
      Message.write(response(0), MessageType.OK, call, null, shard.purged());
    } else if (!wantsCell && cell.length > SMALL_CELL) {
      byte[] digest = Fields.encode(out -> out.writeLong(cell.digest()));
      Message.write(response(0), MessageType.DIGEST, call, null, shard.purged(), digest);
    } else if (admits(cell.length)) {
      Message.write(response(cell.length), MessageType.OK, call, null, shard.purged(), cell);
    }
  }

  /**
   * Merges a cell.
   *
   * @param isAdmitted whether the cell exists elsewhere or has passed a probe, so that rejecting it
   *     would only make the replicas differ
   */
  private void store(HeldShard held, byte[] key, Cell cell, boolean isAdmitted) {
    if (cell.hasSiblings() != (held.bucket.model() == Model.SIBLINGS)) {
      throw new CodecException("a cell does not fit the bucket " + held.bucket.name());
    }
    Shard shard = held.shard;
    Cell stored = shard.get(key);
    if (isDelayed(shard, stored, cell)) {
      Message.reject(response(0), call, shard.sealed(), Rejection.BELOW_FLOOR);
      return;
    }
    Cell merged = Merge.of(stored, shard.purged(), cell, 0);
    if (Merge.changes(stored, merged)) {
      if (merged != null && !fits(stored, merged, isAdmitted)) {
        reject(Rejection.FULL);
        return;
      }
      shard.replace(key, stored, merged);
    }
    if (call == 0) {
      return; // a read repair, for which no coordinator waits
    } else if (holdings.isServing()) {
      Message.write(response(0), MessageType.OK, call, null, 0);
    } else {
      reject(Rejection.CATCHING_UP);
    }
  }

  /**
   * Returns whether a write would change what is sealed. Siblings need no seal: each is created at
   * a replica, above that replica's seal.
   */
  private static boolean isDelayed(Shard shard, @Nullable Cell stored, Cell cell) {
    if (cell.hasSiblings() || cell.counter() > shard.sealed()) {
      return false;
    }
    return stored != null
        ? cell.compareTags(stored) > 0
        : !cell.isTombstone() || cell.counter() > shard.purged();
  }

  private boolean fits(@Nullable Cell stored, Cell next, boolean isAdmitted) {
    int growth = next.length - (stored == null ? 0 : stored.length);
    return growth <= 0
        || ((isAdmitted || next.isTombstone())
            ? holdings.store.fitsRepair(growth)
            : holdings.store.fitsWrite(growth));
  }

  /** Replaces the siblings of a context by a new one, or by none. */
  private void write(HeldShard held, byte[] key, ByteInput body) {
    if (held.bucket.model() != Model.SIBLINGS) {
      throw new CodecException("the bucket " + held.bucket.name() + " has no siblings");
    }
    SiblingSet context = SiblingSet.read(body).context();
    byte[] value = body.readArray();
    Shard shard = held.shard;
    Cell stored = shard.get(key);
    lastDot = Math.max(Math.max(lastDot, shard.high()), context.lastCounter()) + 1;
    long actor =
        (long) holdings.self << Cell.MEMBER_SHIFT
            | holdings.settings.run() >>> (Long.SIZE - Cell.MEMBER_SHIFT);
    SiblingSet rest = SiblingSet.of(stored).merge(0, context, 0);
    Cell next = Cell.siblings(lastDot, value == null ? rest : rest.with(actor, lastDot, value));
    if (next.length > MAX_SIBLING_BYTES) {
      reject(Rejection.TOO_LARGE);
    } else if (!fits(stored, next, false)) {
      reject(Rejection.FULL);
    } else if (admits(next.length)) {
      shard.replace(key, stored, next);
      Message.write(response(next.length), MessageType.OK, call, null, 0, next);
    }
  }

  private void scan(Shard shard, byte[] after) {
    Entries page = new Entries();
    boolean isLast = true;
    for (int leaf = KeyLayout.leaf(after); isLast && leaf < MerkleTree.LEAVES; leaf++) {
      isLast =
          shard.scan(
              leaf,
              after,
              (key, cell) -> {
                boolean fits = page.fits(cell);
                if (fits) {
                  page.add(key, cell);
                }
                return fits;
              });
    }
    ByteOutput body = new ByteOutput(1 << 10);
    Fields.writeBoolean(body, isLast);
    page.writeTo(body);
    if (admits(body.size())) {
      Message.write(
          response(body.size()), MessageType.OK, call, null, shard.purged(), body.toByteArray());
    }
  }

  /** Responds without the root if the count may include expired values. */
  private void count(Shard shard) {
    if (shard.mayHaveExpired(holdings.settings.clock().millis())) {
      Message.write(response(0), MessageType.OK, call, null, 0);
    } else {
      byte[] root = Fields.encode(out -> out.writeLong(shard.tree.root()));
      Message.write(response(0), MessageType.OK, call, null, shard.values(), root);
    }
  }
}
