package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Page;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies what this node has missed. Confined to the node's thread.
 *
 * <h2>When</h2>
 *
 * Whenever a connection with another node begins, each side compares the sums of the partitions
 * that both hold and copies those that differ. So nodes converge after every interruption, and a
 * connection between equal nodes costs one message each way.
 *
 * <p>A node that stops in the middle of a write leaves it on some replicas only, and these stay
 * connected. So a node that has lost a connection also compares itself with all others.
 *
 * <h2>Before a node reads again</h2>
 *
 * A write that was acknowledged by W of N replicas is on at least W - 1 others if this node has
 * lost it. So any N - W + 1 others include one that has it, provided that they have not lost data
 * themselves. A node that may have lost data answers no reads of a bucket before it has copied from
 * so many others, or from all of them. Until then it accepts writes, which count, because it keeps
 * them. It cannot tell whether they are the latest; see {@code WriteOperation}.
 *
 * <p>Comparing all partitions by one sum each is the simplest form of what Dynamo does with hash
 * trees (section 4.7 of the paper). A partition that differs in one key is copied as a whole.
 */
public final class CatchUp {
  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  /**
   * After so many beats, a node copies the writes that it has rejected. An overloaded disk, or a
   * wrong clock, would reject them again immediately, and copying costs more than the writes did.
   */
  private static final int BEATS_BEFORE_REPEAT = 20;

  private final Neighbours neighbours;
  private final Replica replica;
  private final Messages out;
  private final int partitions;
  private final Runnable onProgress;
  private final Copying[] copyings;

  /** Whether to compare with all nodes at the next beat. */
  private boolean outdated;

  private int beats;

  private boolean syncedComplete;
  private boolean bufferedComplete;

  /** The state of copying from one node. */
  private static final class Copying {
    boolean active;
    int[] left = {};
    int position;

    /** The last key of the present partition that was copied. */
    byte[] after = Page.END;

    /** Whether the disk has rejected the last page, which is requested again at the next beat. */
    boolean rejected;

    /** Whether this node may have missed a write since the copying began, and compares again. */
    boolean again;

    /** Whether the other node had all its data when the copying began. */
    boolean fromComplete;

    /** Whether everything was copied since this node was started. */
    boolean done;

    /** Whether the other node had all its data then. */
    boolean doneFromComplete;
  }

  /**
   * Creates the state of a node that has just started.
   *
   * @param onProgress called when the node may read more buckets than before
   */
  public CatchUp(
      Neighbours neighbours, Replica replica, Messages out, int partitions, Runnable onProgress) {
    this.neighbours = neighbours;
    this.replica = replica;
    this.out = out;
    this.partitions = partitions;
    this.onProgress = onProgress;
    copyings = new Copying[neighbours.size()];
    Arrays.setAll(copyings, node -> new Copying());
  }

  /** Sets what a node with a directory has kept from its last incarnation. */
  public void kept(boolean synced, boolean buffered) {
    syncedComplete = synced;
    bufferedComplete = buffered;
  }

  /** Begins to copy from a node, unless that is in progress. */
  public void begin(int node) {
    Copying copying = copyings[node];
    if (!copying.active) {
      copying.active = true;
      copying.again = false;
      copying.fromComplete = neighbours.isReadable(node);
      out.compare(node, replica.sumsWith(node, partitions));
    }
  }

  public void disconnected(int node) {
    Copying copying = copyings[node];
    copying.active = false;
    copying.rejected = false;
    copying.again = false;
    outdated = true;
  }

  /** Continues what the disk has rejected, and compares again if this node may lack a write. */
  public void beat() {
    beats++;
    boolean missing = outdated || (beats % BEATS_BEFORE_REPEAT == 0 && replica.takeMissing());
    outdated = false;
    for (int node = 0; node < neighbours.size(); node++) {
      if (node != neighbours.self && neighbours.isConnected(node)) {
        Copying copying = copyings[node];
        if (copying.rejected) {
          copying.rejected = false;
          next(node, copying, copying.after);
        }
        copying.again |= missing;
        boolean better = copying.done && !copying.doneFromComplete && neighbours.isReadable(node);
        if (copying.again || (better && !isComplete())) {
          begin(node);
        }
      }
    }
  }

  /** Answers {@link Messages#compare}, and copies what differs as the other node does. */
  public void compare(int node, long[] sums) {
    long[] own = replica.sumsWith(node, partitions);
    int[] different =
        IntStream.range(0, Math.min(partitions, sums.length))
            .filter(partition -> own[partition] != sums[partition])
            .toArray();
    out.differ(node, different);
    Copying copying = copyings[node];
    if (different.length > 0 && !copying.active) {
      copying.active = true;
      copying.fromComplete = neighbours.isReadable(node);
      differ(node, different);
    }
  }

  /** Copies the partitions that the response to {@link Messages#compare} names. */
  public void differ(int node, int[] different) {
    Copying copying = copyings[node];
    if (copying.active) {
      copying.left = different;
      copying.position = 0;
      next(node, copying, Page.END);
    }
  }

  private void next(int node, Copying copying, byte[] after) {
    copying.after = after;
    if (copying.position < copying.left.length) {
      out.scan(node, copying.left[copying.position], after);
    } else {
      copying.active = false;
      copying.done = true;
      copying.doneFromComplete = copying.fromComplete;
      if (copying.left.length > 0) {
        LOG.info(
            "{} has copied {} partitions from {}",
            neighbours.names.get(neighbours.self),
            copying.left.length,
            neighbours.names.get(node));
      }
      review();
    }
  }

  /**
   * Merges the cells that the response to {@link Messages#scan} contains. The next ones are
   * requested when these are written, because other nodes send faster than a disk writes.
   */
  public void page(int node, int partition, Page page) {
    Copying copying = copyings[node];
    if (copying.active
        && copying.position < copying.left.length
        && copying.left[copying.position] == partition) {
      int connection = neighbours.connection(node);
      replica.copy(
          page.entries,
          rejection -> {
            if (!copying.active || connection != neighbours.connection(node)) {
              return;
            }
            copying.rejected = rejection != null;
            if (rejection == null) {
              copying.position += page.isLast() ? 1 : 0;
              next(node, copying, page.next);
            }
          });
    }
  }

  /** Decides which buckets this node may read. */
  public void review() {
    boolean progress = false;
    for (Keyspace space : replica.keyspaces()) {
      boolean complete = hasKept(space) || hasCopied(space);
      if (!space.readable && complete) {
        space.readable = true;
        progress = true;
      }
    }
    if (progress || isComplete()) {
      onProgress.run();
    }
  }

  private boolean hasKept(Keyspace space) {
    return switch (space.spec.storage()) {
      case MEMORY -> false;
      case OS_BUFFERED -> bufferedComplete;
      case SYNC -> syncedComplete;
    };
  }

  private boolean hasCopied(Keyspace space) {
    int others = space.spec.replicas() - 1;
    int needed = Math.min(others, space.spec.replicas() - space.spec.writeQuorum() + 1);
    for (int partition = 0; partition < partitions; partition++) {
      if (!space.isReplica(partition, neighbours.self)) {
        continue;
      }
      int copied = 0;
      int complete = 0;
      for (int copy = 0; copy <= others; copy++) {
        Copying copying = copyings[space.table.hostIndex(partition, copy)];
        copied += copying.done ? 1 : 0;
        complete += copying.doneFromComplete ? 1 : 0;
      }
      if (complete < needed && copied < others) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether everything was copied from all nodes, so that nothing is missing on disk. */
  public boolean isComplete() {
    for (int node = 0; node < copyings.length; node++) {
      if (node != neighbours.self && !copyings[node].done) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a bucket would be readable that this node hears of only now. */
  public boolean couldReadNewBuckets() {
    int copied = 0;
    for (Copying copying : copyings) {
      copied += copying.done ? 1 : 0;
    }
    return (syncedComplete && bufferedComplete) || copied >= Math.min(2, copyings.length - 1);
  }

  /**
   * Returns whether this node may read all its buckets. A node that knows none may have lost some,
   * and hear of them later.
   */
  public boolean isReadable() {
    Collection<Keyspace> spaces = replica.keyspaces();
    return spaces.isEmpty()
        ? couldReadNewBuckets()
        : spaces.stream().allMatch(space -> space.readable);
  }
}
