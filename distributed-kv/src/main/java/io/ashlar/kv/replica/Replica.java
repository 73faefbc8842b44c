package io.ashlar.kv.replica;

import static io.ashlar.kv.protocol.Message.NO_NUMBER;

import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.Outbox;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.storage.CellTable;
import io.ashlar.kv.storage.MerkleTree;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.storage.ShardStore;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards of one node in one store (memory or disk), as a state machine without threads or I/O
 * of its own. Confined to one thread. Its owner commits the store before any message leaves, except
 * those of {@link Outbox#beforeCommit}.
 */
public final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  /** Bounds the periodic work of one turn, because calls wait while it runs. */
  static final int SHARDS_PER_TURN = 1_024;

  private static final int PREFETCH_GROUP_SIZE = 32;

  private final LocalShards local;
  private final Outbox outbox;
  private final CallServer calls;
  private final RepairServer repairs;
  private final CatchUp catchUp;
  private final AntiEntropy antiEntropy;
  private final TombstonePurger purger;
  private final Message[] messages =
      Stream.generate(Message::new).limit(PREFETCH_GROUP_SIZE).toArray(Message[]::new);
  private final CellTable[] tables = new CellTable[PREFETCH_GROUP_SIZE];
  private final MerkleTree[] trees = new MerkleTree[PREFETCH_GROUP_SIZE];
  private final int[] hashes = new int[PREFETCH_GROUP_SIZE];

  /** Keeps the compiler from removing the reads of {@link #prefetch}. */
  @SuppressWarnings("UnusedVariable")
  private int sink;

  /** How many shards at the head of the queue have yet to be reviewed in this tick. */
  private int reviewsLeft;

  private @Nullable String readFailure;
  private boolean canWrite = true;

  public Replica(ReplicaSettings settings, Lane lane, ShardStore store, Outbox outbox) {
    this.local = new LocalShards(settings, lane, store);
    this.outbox = outbox;
    this.calls = new CallServer(local, outbox);
    this.repairs = new RepairServer(local, outbox);
    this.catchUp = new CatchUp(local);
    this.purger = new TombstonePurger(local);
    this.antiEntropy = new AntiEntropy(local, outbox, catchUp);
  }

  /** Continues with a newer topology. */
  public void adopt(Topology topology) {
    boolean hasNewEpoch = topology.epoch() != local.topology.epoch();
    boolean mustRestart = local.adopt(topology);
    if (mustRestart) {
      catchUp.begin();
    }
    reviewsLeft = 0;
    purger.adopt(hasNewEpoch);
    antiEntropy.adopt(mustRestart);
  }

  /** Handles a batch of messages that a peer has sent in an epoch. */
  public void receive(String peer, long epoch, ByteInput batch) {
    while (batch.remaining() > 0) {
      int count = 0;
      while (count < PREFETCH_GROUP_SIZE && messages[count].read(batch)) {
        count++;
      }
      prefetch(count);
      for (int i = 0; i < count; i++) {
        try {
          handle(peer, epoch, messages[i]);
        } catch (StorageException e) {
          failed(e);
          reject(peer, messages[i]);
        }
        messages[i].release();
      }
    }
  }

  /**
   * Loads the entries of a group of requests into the processor's cache. Each lookup waits for main
   * memory several times. In short loops over all keys, the processor overlaps those waits (S. Chen
   * and others, <i>Improving Hash Join Performance through Prefetching</i>, 2004).
   */
  private void prefetch(int count) {
    int found = 0;
    for (int i = 0; i < count; i++) {
      byte[] key = messages[i].key;
      HeldShard held = key.length < KeyLayout.HEADER_SIZE ? null : local.find(key);
      if (held != null) {
        trees[found] = held.shard.tree;
        tables[found] = held.shard.tableOf(key);
        hashes[found++] = KeyLayout.hash(key);
      }
    }
    int sum = 0;
    for (int i = 0; i < found; i++) {
      sum +=
          tables[i].touchSlot(hashes[i]) + (int) trees[i].leaf(hashes[i] >>> KeyLayout.LEAF_SHIFT);
    }
    for (int i = 0; i < found; i++) {
      sum += tables[i].touchEntry(hashes[i]);
    }
    Arrays.fill(tables, 0, found, null);
    sink = sum;
  }

  private void handle(String peer, long epoch, Message message) {
    if (!canWrite) {
      reject(peer, message);
    } else if (message.type.isCall()) {
      calls.handle(peer, epoch, message);
    } else if (message.type.isResponse()) {
      antiEntropy.onResponse(peer, message);
    } else {
      repairs.handle(peer, message);
    }
  }

  private void reject(String peer, Message message) {
    if (!message.type.isResponse()) {
      Lane lane = message.type.isCall() ? Lane.COORDINATOR : local.lane;
      Message.reject(
          outbox.to(peer, lane, /* size= */ 0), message.call, NO_NUMBER, Rejection.STORAGE);
    }
  }

  private void failed(StorageException e) {
    if (readFailure == null && e instanceof CorruptionException) {
      readFailure =
          "has a corrupt file: restart it with an empty directory (" + e.getMessage() + ")";
      LOG.error("{} {}", local.settings.name(), readFailure, e);
    }
  }

  /** A connection with a peer has begun or ended. Responses of the last one are lost. */
  public void connectionChanged(String peer) {
    antiEntropy.connectionChanged(peer);
  }

  /** Sets whether the store's last commit has succeeded. If not, all requests are rejected. */
  public void setWritable(boolean isWritable) {
    canWrite = isWritable;
  }

  /** Begins the periodic work, and does its first slice. Called at each heartbeat. */
  public void tick() {
    if (canWrite) {
      tryRun(antiEntropy::tick);
      catchUp.review();
      purger.tick();
      reviewsLeft = local.toReview.size();
      review();
    }
  }

  /** Returns whether {@link #continueTick} has work left. */
  public boolean isTicking() {
    return canWrite && (reviewsLeft > 0 || antiEntropy.isInRound());
  }

  /** Does the next slice of the periodic work. This reads and writes no file. */
  public void continueTick() {
    if (isTicking()) {
      antiEntropy.continueRound();
      review();
    }
  }

  private void review() {
    long now = local.nanos();
    for (int i = 0; i < SHARDS_PER_TURN && reviewsLeft > 0; i++) {
      reviewsLeft--;
      HeldShard held = local.toReview.remove();
      held.needsReview = false;
      if (local.holds(held)) {
        local.count(held);
        purger.review(held, now);
      }
    }
  }

  /**
   * Frees the space in about this many leaves, and returns whether it should be called again soon.
   */
  public boolean sweep(int maxLeaves) {
    return (canWrite && tryRun(() -> purger.sweep(maxLeaves)) && purger.isSweeping())
        || isTicking();
  }

  private boolean tryRun(Runnable work) {
    try {
      work.run();
      return true;
    } catch (StorageException e) {
      failed(e);
      return false;
    }
  }

  public Progress progress() {
    return catchUp.progress();
  }

  /**
   * Describes a corrupt file, in words that follow the node's name. Returns null if none was found.
   */
  public @Nullable String readFailure() {
    return readFailure;
  }

  /** Returns the shards, so that tests can inspect them while the node is paused. */
  public List<Shard> shards() {
    return local.all.stream().map(held -> held.shard).toList();
  }

  /** Returns the number of tombstones, as of the last review of each shard. */
  public long tombstones() {
    return local.totals.tombstones();
  }
}
