package io.ashlar.storage.btree.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.codec.CodecUse;
import java.util.Collection;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** A transaction's snapshot, reads and writes. Not thread-safe. */
public final class TransactionState implements ReadState {
  private final Engine engine;
  private final Isolation isolation;
  private final long maxBytes;
  private final WriteSet writes = new WriteSet();
  private final WritingCodecs writingCodecs = new WritingCodecs(writes);
  private final ReadSet reads;

  private final Version snapshot;

  // Each is created by its first count.
  private @Nullable RangeCounter counter;
  private @Nullable RangeCounter validatedCounter;

  private boolean closed;

  /**
   * The exception with which a write was rejected, or null. It makes the commit fail, so that a
   * caller that ignores the exception cannot commit only the other writes.
   */
  private @Nullable RuntimeException rejection;

  /** Begins a transaction at the visible version. */
  public TransactionState(Engine engine, Isolation isolation) {
    this.engine = engine;
    this.isolation = requireNonNull(isolation, "isolation");
    maxBytes = engine.options().maxTransactionBytes();
    reads = new ReadSet(maxBytes);
    snapshot = engine.openReader();
  }

  @Override
  public PageTree committed() {
    requireOpen();
    return snapshot.tree;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return get(key, validatesAllReads());
  }

  /** Reads a key. The commit validates this read at every isolation level. */
  public byte @Nullable [] getForUpdate(byte[] key) {
    return get(key, /* isValidated= */ true);
  }

  private byte @Nullable [] get(byte[] key, boolean isValidated) {
    PageTree tree = committed();
    Cell ownWrite = writes.find(key);
    if (ownWrite != null) {
      return ownWrite.isDeletion() ? null : ownWrite.source().clone();
    }
    if (isValidated) {
      reads.add(KeyRange.of(key));
    }
    return tree.get(key);
  }

  @Override
  public boolean contains(byte[] key) {
    return contains(key, validatesAllReads());
  }

  /** Returns whether a key exists. The commit validates this read at every isolation level. */
  public boolean containsForUpdate(byte[] key) {
    return contains(key, /* isValidated= */ true);
  }

  private boolean contains(byte[] key, boolean isValidated) {
    PageTree tree = committed();
    Cell ownWrite = writes.find(key);
    if (ownWrite != null) {
      return !ownWrite.isDeletion();
    }
    if (isValidated) {
      reads.add(KeyRange.of(key));
    }
    return tree.contains(key);
  }

  private boolean validatesAllReads() {
    return isolation == Isolation.SERIALIZABLE;
  }

  @Override
  public long count(KeyRange range) {
    if (validatesAllReads()) {
      return countForUpdate(range);
    }
    PageTree tree = committed();
    if (counter == null) {
      counter = writes.newCounter(tree, /* reads= */ null);
    }
    return range.isEmpty() ? 0 : counter.count(range);
  }

  /** Counts a range. The commit validates this count at every isolation level. */
  public long countForUpdate(KeyRange range) {
    requireOpen();
    if (validatedCounter == null) {
      validatedCounter = writes.newCounter(snapshot.tree, reads);
    }
    return range.isEmpty() ? 0 : validatedCounter.count(range);
  }

  @Override
  public EntryCursor cursor(KeyRange range) {
    return new MergingCursor(committed(), range, writes, validatesAllReads() ? reads : null);
  }

  @Override
  public void requireReadable(CodecUse codecs) {
    writingCodecs.requireCompatible(codecs, snapshot.tree);
    if (!engine.notes.isKnownReadable(codecs, snapshot.number)) {
      engine.notes.requireReadable(codecs, snapshot.number, new NotedTree(committed(), writes));
    }
  }

  /** Sets an entry. The arrays belong to this transaction from now on. */
  public void put(CodecUse codecs, byte[] key, byte[] value) {
    if (codecs.mayErase()) {
      // Validating this read would make blind writes conflict, which they otherwise never do.
      codecs.requireReplaceable(get(key, /* isValidated= */ false));
    }
    writingCodecs.add(codecs, committed());
    write(Cell.of(key, value));
  }

  /** Deletes an entry. The array belongs to this transaction from now on. */
  public void delete(byte[] key) {
    write(Cell.of(key, null));
  }

  private void write(Cell entry) {
    requireOpen();
    requireKeyFits(entry.key());
    writes.put(entry);
    requireWithinSizeLimit();
  }

  /** Deletes the entries of a range. */
  public void delete(KeyRange range) {
    requireOpen();
    requireKeyFits(range.from());
    requireKeyFits(range.to());
    writes.delete(range);
    requireWithinSizeLimit();
  }

  private void requireKeyFits(byte[] key) {
    int treePrefixLength = 1 + (key[0] & 0xFF);
    if (key.length > engine.maxKeyBytes()) {
      throw reject(
          new IllegalArgumentException(
              "key length %s exceeds the maximum of %s in tree %s; shorten or hash the key, or create the store with a larger pageBytes"
                  .formatted(
                      key.length - treePrefixLength,
                      engine.maxKeyBytes() - treePrefixLength,
                      treeOf(key))));
    }
  }

  private void requireWithinSizeLimit() {
    if (writes.exceeds(maxBytes)) {
      throw reject(
          new IllegalArgumentException(
              "the transaction's writes exceed maxTransactionBytes=%s; split the transaction, or raise the limit"
                  .formatted(maxBytes)));
    }
  }

  private RuntimeException reject(RuntimeException reason) {
    rejection = reason;
    return reason;
  }

  /** Commits and closes this transaction, and returns its place in the serial order. */
  public long commit(Durability durability) {
    requireOpen();
    try {
      if (rejection != null) {
        throw new IllegalStateException(
            "the transaction was rolled back after a rejection: " + rejection.getMessage(),
            rejection);
      }
      if (writes.isEmpty()) {
        engine.syncEarlierCommits(durability);
        return snapshot.number;
      }
      Collection<Cell> entries = writes.inOrder(); // Sorts them before the commit lock is taken.
      if (isolation == Isolation.REPEATABLE_READ) { // The first committer wins.
        entries.forEach(entry -> reads.add(KeyRange.of(entry.key())));
        writes.deleted.ranges().forEach(reads::add);
      }
      writes.surveyDeletions(snapshot.tree);
      if (engine.versions.latest() != snapshot) {
        reads.sort();
      }
      return engine.commit(writes, this::prepare, durability);
    } finally {
      close();
    }
  }

  private void prepare(Version latest) {
    validate(latest.tree);
    writingCodecs.addNotes(engine.notes, latest);
  }

  private void validate(PageTree latest) {
    byte[] key = reads.firstConflict(snapshot.tree, latest);
    if (key != null) {
      int treePrefixLength = 1 + (key[0] & 0xFF);
      throw new ConflictException(
          "another transaction has changed tree %s at key 0x%s; this %s transaction was rolled back, and can be retried"
              .formatted(
                  treeOf(key),
                  HexFormat.of().formatHex(key, treePrefixLength, key.length),
                  isolation));
    }
  }

  private static String treeOf(byte[] key) {
    return new String(Keys.name(key), UTF_8);
  }

  @Override
  public long version() {
    return snapshot.number;
  }

  @Override
  public void requireOpen() {
    if (closed) {
      throw new IllegalStateException(
          "the transaction has ended; the result of in(tx) and its cursors cannot be used outside of it");
    }
    engine.requireOpen();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      engine.closeReader(snapshot);
    }
  }
}
