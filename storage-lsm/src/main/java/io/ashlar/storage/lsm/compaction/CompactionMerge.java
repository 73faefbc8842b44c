package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.RangeTombstones;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges sorted entries and passes on those that a reader may still need. Not thread-safe, and used
 * only once.
 *
 * <p><b>Stripes.</b> Snapshots divide the sequence numbers into stripes: one up to each snapshot,
 * and one above the last. All readers of a stripe see the same version of a key, the newest in the
 * stripe. The entries of a key arrive from newest to oldest, so a single rule applies: the first
 * entry of a stripe that determines the value hides the rest of the stripe. Without snapshots there
 * is one stripe, and one version remains.
 *
 * <p><b>Tombstones</b> are needed only as long as there is something to hide. A tombstone is held
 * back until an older entry of its key is passed on, and is written directly before that entry. If
 * there is no such entry, the tombstone is written only if {@link OlderEntries} may exist outside
 * of this merge. Of several consecutive tombstones, only the oldest is kept.
 *
 * <p><b>Range tombstones</b> hide an entry if they are newer and in the same stripe. A range
 * tombstone in a newer stripe does not hide the entry, because a snapshot between the two still
 * sees it.
 *
 * <p><b>Expired values</b> are replaced with tombstones. If they were simply dropped, an older
 * value of the key, possibly one that never expires, would reappear. The tombstone also ensures
 * that nothing older reappears if the clock is set back.
 *
 * <p><b>Operands</b> of one stripe are folded into one by an {@link OperandStack}. They are also
 * folded into the value below them if it is in the same stripe, or turned into a value if the key
 * is known to have no older one. An operand is never folded into an expiring value, because the
 * operand must outlive the value.
 *
 * <p><b>User code may fail.</b> In that case nothing is folded or dropped and the merge continues.
 * A single operand that the operator cannot read must not stop the store.
 */
final class CompactionMerge {
  /** Receives the remaining entries, key by key and in order. */
  interface Output {
    /**
     * Returns the sink for the entries of the next key.
     *
     * @param key the array that contains the key. It is not retained
     */
    EntrySink startKey(byte[] key, int offset, int length);
  }

  /**
   * The properties of the store that affect a merge.
   *
   * @param snapshots the sequence numbers of open snapshots, ascending
   * @param older where older entries may exist outside of the merge
   * @param nowMillis the time that determines which values have expired, in milliseconds since 1970
   * @param operator folds operands, or null if the store has no merge operator
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Rules(
      long[] snapshots, OlderEntries older, long nowMillis, @Nullable MergeOperator operator) {

    /**
     * Returns the number of a sequence number's stripe. Stripes are numbered from the oldest, 0, to
     * the newest.
     */
    private int stripe(long sequence) {
      int index = Arrays.binarySearch(snapshots, sequence);
      return index >= 0 ? index : -index - 1;
    }

    private long lastSequence(int stripe) {
      return stripe == snapshots.length ? Trailer.MAX_SEQUENCE : snapshots[stripe];
    }

    boolean isSeenBySnapshot(long sequence) {
      return stripe(sequence) < snapshots.length;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(CompactionMerge.class);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final byte[] NOTHING = {};
  private static final int NO_STRIPE = -1;

  /** Stands for no tombstone, where a trailer or a sequence number is expected. */
  private static final long NONE = -1;

  /** The number of entries between two checks for cancellation. */
  private static final int ENTRIES_PER_CHECK = 256;

  private final KeyComparator order;
  private final RangeTombstones deletions;

  /** The range tombstones up to the end of each stripe. Null until they are needed. */
  private final @Nullable RangeTombstones[] deletionsUpTo;

  private final Rules rules;
  private final Output output;

  private byte[] key = NOTHING;
  private int keyLength;
  private long keyHead;

  /** Receives the key's entries. Null until there is one. */
  private @Nullable EntrySink sink;

  /** The stripe from which no further entry of this key is needed. */
  private int hiddenStripe;

  /**
   * The trailer of the tombstone that is held back until an older entry follows, or {@link #NONE}.
   */
  private long tombstone;

  /** The operands that have not been passed on yet. All are in {@link #operandStripe}. */
  private final OperandStack operands = new OperandStack(this::fold, this::passOperand);

  private int operandStripe;

  private boolean hasLoggedFailure;

  CompactionMerge(KeyComparator order, RangeTombstones deletions, Rules rules, Output output) {
    this.order = order;
    this.deletions = deletions;
    this.rules = rules;
    this.output = output;
    deletionsUpTo = new RangeTombstones[rules.snapshots.length + 1];
  }

  /**
   * Merges all entries of a cursor.
   *
   * @throws CancellationException soon after {@code cancelled} has returned true
   */
  void run(Cursor input, BooleanSupplier cancelled) {
    input.seekToFirst();
    if (!input.isValid()) {
      return;
    }
    startKey(input);
    for (long entries = 1; input.isValid(); entries++) {
      if (!isSameKey(input)) {
        endKey();
        startKey(input);
      }
      keepOrDrop(input);
      if (entries % ENTRIES_PER_CHECK == 0 && cancelled.getAsBoolean()) {
        throw new CancellationException("compaction cancelled");
      }
      input.next();
    }
    endKey();
  }

  private boolean isSameKey(Cursor input) {
    return input.head() == keyHead
        && order.compare(key, 0, keyLength, input.key(), input.keyOffset(), input.keyLength()) == 0;
  }

  private void startKey(Cursor input) {
    keyLength = input.keyLength();
    if (key.length < keyLength) {
      key = new byte[2 * keyLength];
    }
    System.arraycopy(input.key(), input.keyOffset(), key, 0, keyLength);
    keyHead = input.head();
    sink = null;
    hiddenStripe = NO_STRIPE;
    tombstone = NONE;
  }

  private void keepOrDrop(Cursor entry) {
    long sequence = Trailer.sequence(entry.trailer());
    int stripe = rules.stripe(sequence);
    if (stripe == hiddenStripe) {
      return;
    }
    if (stripe != operandStripe) {
      passOperands();
    }
    if (newestDeletion(stripe) > sequence) {
      if (!operands.isEmpty()) {
        tryPassFolded(null);
      }
      hiddenStripe = stripe;
      return;
    }
    switch (Trailer.kind(entry.trailer())) {
      case Trailer.PUT -> put(entry, stripe);
      case Trailer.PUT_UNTIL -> {
        if ((long) LONG.get(entry.value(), entry.valueOffset()) <= rules.nowMillis()) {
          delete(sequence, stripe);
        } else {
          putUntil(entry, stripe);
        }
      }
      case Trailer.MERGE -> merge(entry, stripe);
      case Trailer.DELETE -> delete(sequence, stripe);
      default ->
          throw new IllegalStateException(
              "cannot compact an entry of unknown kind " + Trailer.kind(entry.trailer()));
    }
  }

  private long newestDeletion(int stripe) {
    if (deletions.isEmpty()) {
      return NONE;
    }
    RangeTombstones seen = deletionsUpTo[stripe];
    if (seen == null) {
      seen = deletions.asOf(rules.lastSequence(stripe));
      deletionsUpTo[stripe] = seen;
    }
    return seen.newestCovering(key, 0, keyLength, Trailer.MAX_SEQUENCE);
  }

  private void put(Cursor entry, int stripe) {
    hiddenStripe = stripe;
    if (operands.isEmpty() || !tryPassFolded(value(entry))) {
      pass(entry.trailer(), entry.value(), entry.valueOffset(), entry.valueLength());
    }
  }

  private void putUntil(Cursor entry, int stripe) {
    hiddenStripe = stripe;
    passOperands();
    pass(entry.trailer(), entry.value(), entry.valueOffset(), entry.valueLength());
  }

  private void delete(long sequence, int stripe) {
    hiddenStripe = stripe;
    if (operands.isEmpty() || !tryPassFolded(null)) {
      tombstone = Trailer.of(sequence, Trailer.DELETE);
    }
  }

  private void merge(Cursor entry, int stripe) {
    operands.push(value(entry), entry.trailer());
    operandStripe = stripe;
  }

  /** Folds an operand into an older value or operand. Returns null if the user's operator fails. */
  private byte @Nullable [] fold(byte @Nullable [] older, byte[] newer) {
    MergeOperator operator = rules.operator();
    if (operator == null) {
      throw new IllegalStateException("the store has operands to merge, but no merge operator");
    }
    try {
      // An operator may change its arguments before it fails, and the operands are then kept.
      return operator.merge(copyOfKey(), older == null ? null : older.clone(), newer.clone());
    } catch (OutOfMemoryError e) {
      throw e; // The whole merge is retried later.
    } catch (Throwable e) { // Kotlin also throws checked exceptions.
      if (!hasLoggedFailure) { // An error in one key may affect a million others.
        hasLoggedFailure = true;
        LOG.warn("the merge operator failed; operands are kept as they are", e);
      }
      return null;
    }
  }

  private void endKey() {
    if (operands.isEmpty() && tombstone == NONE) {
      return;
    }
    byte[] currentKey = copyOfKey();
    boolean mayHaveOlderEntries = rules.older().mayLieIn(KeyRange.closed(currentKey, currentKey));
    if (mayHaveOlderEntries) {
      passOperands();
    } else if (!operands.isEmpty()) {
      tryPassFolded(null);
    }
    if (tombstone != NONE && mayHaveOlderEntries) {
      passTombstone();
    }
  }

  /**
   * Passes on the operands, if there are any, as one operand, because the value below them is
   * unknown or expires.
   */
  private void passOperands() {
    if (!operands.isEmpty()) {
      passOperand(operands.takeAll());
    }
  }

  private void passOperand(OperandStack.Operand operand) {
    pass(operand.trailer(), operand.bytes(), 0, operand.bytes().length);
  }

  /**
   * Folds the operands into the value below them and passes on the result. If the merge operator
   * fails, passes on the operands unchanged.
   *
   * @return whether the value below them is no longer needed
   */
  private boolean tryPassFolded(byte @Nullable [] older) {
    OperandStack.Operand newer = operands.takeAll();
    byte[] folded = fold(older, newer.bytes());
    if (folded == null) {
      passOperand(newer);
      return false;
    }
    long sequence = Trailer.sequence(newer.trailer());
    pass(Trailer.of(sequence, Trailer.PUT), folded, 0, folded.length);
    return true;
  }

  private byte[] copyOfKey() {
    return Arrays.copyOf(key, keyLength);
  }

  private static byte[] value(Cursor entry) {
    int offset = entry.valueOffset();
    return Arrays.copyOfRange(entry.value(), offset, offset + entry.valueLength());
  }

  private void passTombstone() {
    long trailer = tombstone;
    tombstone = NONE;
    pass(trailer, NOTHING, 0, 0);
  }

  private void pass(long trailer, byte[] value, int offset, int length) {
    EntrySink target = sink;
    if (target == null) {
      target = output.startKey(key, 0, keyLength);
      sink = target;
    }
    if (tombstone != NONE) {
      passTombstone();
    }
    target.add(key, 0, keyLength, trailer, value, offset, length);
  }

  /**
   * Returns the range tombstones that are still needed after the merge: the newest of each stripe.
   * Those of the oldest stripe are needed only where older entries may exist outside of the merge.
   */
  static List<RangeTombstone> remainingDeletions(RangeTombstones deletions, Rules rules) {
    int[] stripes =
        deletions.all().stream().mapToInt(d -> rules.stripe(d.sequence())).distinct().toArray();
    List<RangeTombstone> remaining = new ArrayList<>();
    for (int stripe : stripes) {
      for (RangeTombstone newest : deletions.asOf(rules.lastSequence(stripe)).fragments()) {
        KeyRange range = new KeyRange(newest.from(), newest.to(), /* largestExcluded= */ true);
        if (rules.stripe(newest.sequence()) == stripe
            && (stripe > 0 || rules.older().mayLieIn(range))) {
          remaining.add(newest);
        }
      }
    }
    return remaining;
  }
}
