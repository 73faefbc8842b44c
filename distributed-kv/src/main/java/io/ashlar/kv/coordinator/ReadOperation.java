package io.ashlar.kv.coordinator;

import io.ashlar.kv.KvException;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.replica.Keyspace;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A read of a quorum.
 *
 * <p><b>One message of a few bytes for each other replica.</b> This node usually is a replica. It
 * sends the digest of its own cell, and a replica with the same cell answers without it.
 *
 * <p><b>Repair before the response.</b> If the cells differ, the merged one is sent to the replicas
 * that lack something, and the read waits until a quorum has it. Otherwise the next read could ask
 * other replicas and return an older value: a client would see time run backwards. (Blocking read
 * repair; the second phase of reads in H. Attiya, A. Bar-Noy and D. Dolev, <i>Sharing Memory
 * Robustly in Message-Passing Systems</i>, 1995, has the same purpose.)
 *
 * <p><b>Slow replicas.</b> A replica that rejects, is disconnected or takes long is replaced by
 * another one.
 */
public final class ReadOperation extends Operation {
  private static final Logger LOG = LoggerFactory.getLogger(ReadOperation.class);

  private final byte[] @Nullable [] cells;
  private byte @Nullable [] own;
  private long digest;

  /** The replicas that were asked, that answered, that rejected, and that have the merged cell. */
  private int asked;

  private int answered;
  private int rejected;
  private int acknowledged;

  private byte @Nullable [] merged;
  private boolean repairing;

  public ReadOperation(Coordinator coordinator, Keyspace space, byte[] key, int quorum) {
    super(coordinator, space, key, quorum);
    cells = new byte[replicas()] @Nullable [];
  }

  @Override
  void start() {
    int reachable = 0;
    int self = -1;
    for (int copy = 0; copy < replicas(); copy++) {
      reachable += coordinator.neighbours.isReachable(node(copy)) ? 1 : 0;
      self = node(copy) == coordinator.neighbours.self ? copy : self;
    }
    if (reachable < quorum) {
      fail(coordinator.notEnough(this, reachable));
      return;
    }
    boolean readsItself = self >= 0 && space.isReadable() && readOwn();
    if (readsItself) {
      asked |= bit(self);
    }
    for (int i = readsItself ? 1 : 0; i < quorum; i++) {
      boolean unused = askAnother();
    }
    if (readsItself && coordinator.replica.isKept(space, key)) {
      fetched(self, true, null);
    } else if (readsItself) {
      // The replica answers once the cell is written.
      coordinator.out.fetch(coordinator.neighbours.self, number, key, digest);
    }
  }

  /** Reads this node's cell; returns false if its disk is corrupt. */
  private boolean readOwn() {
    try {
      own = coordinator.replica.newest(space, key);
      digest = own == null ? 0 : space.rules.digest(own);
      return true;
    } catch (RuntimeException e) {
      LOG.error("this node cannot read its copy, and asks others", e);
      return false;
    }
  }

  /**
   * Asks the next replica that can be expected to answer, or else any that is connected. Returns
   * whether one was left.
   */
  private boolean askAnother() {
    int next = -1;
    for (int copy = 0; copy < replicas(); copy++) {
      boolean available =
          (asked & bit(copy)) == 0 && coordinator.neighbours.isConnected(node(copy));
      if (available && (next < 0 || preference(node(copy)) > preference(node(next)))) {
        next = copy;
      }
    }
    if (next >= 0) {
      asked |= bit(next);
      coordinator.lastAsked = node(next);
      coordinator.out.fetch(node(next), number, key, digest);
    }
    return next >= 0;
  }

  private int preference(int node) {
    if (!coordinator.neighbours.isReadable(node)) {
      return 0;
    }
    return node == coordinator.lastAsked ? 2 : 1;
  }

  @Override
  void fetched(int copy, boolean same, byte @Nullable [] cell) {
    answered |= bit(copy);
    rejected &= ~bit(copy);
    cells[copy] = same ? own : cell;
    if (repairing) {
      acknowledgeOrRepair(copy);
      checkAcknowledged();
    } else if (Integer.bitCount(answered) >= quorum) {
      settle();
    }
  }

  private void settle() {
    for (int copy = 0; copy < replicas(); copy++) {
      byte[] cell = cells[copy];
      if ((answered & bit(copy)) != 0 && cell != null) {
        merged = merged == null ? cell : space.rules.merge(merged, cell);
      }
    }
    repairing = true;
    for (int copy = 0; copy < replicas(); copy++) {
      if ((answered & bit(copy)) != 0) {
        acknowledgeOrRepair(copy);
      }
    }
    checkAcknowledged();
  }

  @SuppressWarnings("ReferenceEquality") // merging returns the same object if nothing is added
  private void acknowledgeOrRepair(int copy) {
    byte[] cell = cells[copy];
    byte[] newest = merged;
    if (newest == null || (cell != null && space.rules.merge(cell, newest) == cell)) {
      acknowledged |= bit(copy);
    } else {
      coordinator.repairs++;
      coordinator.out.store(node(copy), number, key, newest);
    }
  }

  private void checkAcknowledged() {
    if (Integer.bitCount(acknowledged) >= quorum) {
      succeed(merged);
    }
  }

  @Override
  void stored(int copy, long newer) {
    if (repairing) {
      acknowledged |= bit(copy);
      checkAcknowledged();
    }
  }

  @Override
  void rejected(int copy, Rejection reason) {
    rejected |= bit(copy);
    boolean unused = askAnother();
  }

  @Override
  void disconnected(int copy) {
    if ((asked & bit(copy)) != 0 && (acknowledged & bit(copy)) == 0) {
      boolean unused = askAnother();
    }
  }

  /** A replica whose answer or repair was lost with its connection can be asked again. */
  @Override
  void connected(int copy, boolean restarted) {
    if ((acknowledged & bit(copy)) == 0) {
      asked &= ~bit(copy);
      boolean unused = askAnother();
    }
  }

  /** Asks a further replica. If none is left, those that have rejected may have become ready. */
  @Override
  public void hurry() {
    if (!askAnother() && rejected != 0) {
      asked &= ~rejected;
      rejected = 0;
      boolean unused = askAnother();
    }
  }

  @Override
  public KvException expired() {
    return coordinator.notEnough(this, Integer.bitCount(repairing ? acknowledged : answered));
  }

  @Override
  public OperationKind kind() {
    return OperationKind.READ;
  }
}
