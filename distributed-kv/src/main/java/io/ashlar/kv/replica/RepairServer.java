package io.ashlar.kv.replica;

import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.storage.MerkleTree;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Serves the requests of replicas that pull from this one. It keeps no state about them. */
final class RepairServer {
  private final LocalShards local;
  private final Outbox outbox;

  RepairServer(LocalShards local, Outbox outbox) {
    this.local = local;
    this.outbox = outbox;
  }

  /**
   * Responds to a request, whose number is the layout of its sender. Each response carries the
   * incarnation of this node.
   */
  void handle(String peer, Message request) {
    Member puller = local.topology.member(peer);
    HeldShard held = local.find(request.key);
    // Before its registration, this node cannot tell whether its data is complete.
    if (local.registered == null
        || puller == null
        || held == null
        || request.layout() != local.topology.layout()) {
      Message.reject(
          outbox.to(peer, local.lane, /* size= */ 0),
          request.call,
          NO_NUMBER,
          Rejection.OTHER_EPOCH);
      return;
    }
    ByteOutput out = new ByteOutput(256);
    switch (request.type) {
      case COMPARE -> compare(held.bucket, puller, request.body().readLong(), out);
      case TREE -> tree(held.shard.tree, request.body(), out);
      case DIFF -> diff(held.shard, request.key, request.body(), out);
      case WANT -> want(held.shard, request.body(), out);
      default -> throw new CodecException(request.type + " is not a request that a replica serves");
    }
    Message.write(
        outbox.to(peer, local.lane, out.size()),
        MessageType.OK,
        request.call,
        null,
        local.incarnation(),
        out.toByteArray());
  }

  /** Sends no summaries if the puller has the same ones, so replicas that agree exchange little. */
  private void compare(BucketDefinition bucket, Member puller, long fingerprint, ByteOutput out) {
    SharedSummaries own = local.shared(bucket.id(), puller.id(), local.self);
    out.writeVarint(local.topology.epoch());
    Fields.writeBoolean(out, local.isComplete(bucket));
    boolean isSame = own.fingerprint == fingerprint;
    Fields.writeList(out, isSame ? List.of() : own.summaries, summary -> summary.write(out));
  }

  private static void tree(MerkleTree tree, ByteInput branches, ByteOutput out) {
    for (int branch = 0; branch < MerkleTree.FANOUT; branch++) {
      if (branches.readLong() != tree.branch(branch)) {
        out.writeByte(branch);
        for (int leaf = 0; leaf < MerkleTree.FANOUT; leaf++) {
          out.writeLong(tree.leaf(branch * MerkleTree.FANOUT + leaf));
        }
      }
    }
  }

  /**
   * Sends a page of the entries whose hashes the puller has not listed, and a bit set of the listed
   * hashes that this replica has too. For leaves in which the puller may be ahead, the page has
   * only tags, and the puller then requests the cells that it needs.
   */
  private static void diff(Shard shard, byte[] after, ByteInput in, ByteOutput out) {
    BitSet leaves = BitSet.valueOf(Fields.readArray(in)).get(0, MerkleTree.LEAVES);
    BitSet tagsOnly = BitSet.valueOf(Fields.readArray(in));
    Map<Long, Integer> listed = new HashMap<>();
    for (int position = 0; in.remaining() > 0; position++) {
      listed.put(in.readLong(), position);
    }
    Entries page = new Entries();
    BitSet matched = new BitSet();
    boolean isLast =
        shard.scan(
            leaves,
            after,
            (key, cell) -> {
              boolean sendsCells = !tagsOnly.get(KeyLayout.leaf(key));
              Integer position = listed.isEmpty() ? null : listed.get(MerkleTree.hash(key, cell));
              if (position != null) {
                matched.set(position);
              } else if (!page.fits(sendsCells ? cell : null)) {
                return false;
              } else if (sendsCells) {
                page.add(key, cell);
              } else {
                page.addTag(key, cell);
              }
              return true;
            });
    Fields.writeBoolean(out, isLast);
    out.writeArray(matched.toByteArray());
    page.writeTo(out);
  }

  /** Sends the cells of the first keys that fit a page. */
  private void want(Shard shard, ByteInput keys, ByteOutput out) {
    Entries page = new Entries();
    while (keys.remaining() > 0) {
      byte[] key =
          KeyLayout.of(
              KeyLayout.bucket(shard.prefix), local.topology.partitions(), Fields.readArray(keys));
      Cell cell = shard.get(key);
      if (!page.fits(cell)) {
        break;
      }
      page.add(key, cell);
    }
    page.writeTo(out);
  }
}
