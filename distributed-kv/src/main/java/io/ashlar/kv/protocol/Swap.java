package io.ashlar.kv.protocol;

import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A call on a key of a conditional bucket, as its proposer receives it.
 *
 * @param retries how often the caller has lost to other writes, which gives it precedence. A queue
 *     of updates counts one more if its last write has needed two or more retries
 * @param expected the {@link #fingerprint} that the key must have, or null for any value
 * @param next the cell to write, without a tag; null for a read
 * @param keepsExpiry whether the expiry of the current value, if it has one, replaces that of the
 *     new cell
 * @param deadlineNanos when the caller of a write gives up, by the proposer's ticker
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Swap(
    int retries,
    byte @Nullable [] expected,
    @Nullable Cell next,
    boolean keepsExpiry,
    long deadlineNanos) {
  public static final Swap READ =
      new Swap(
          /* retries= */ 0,
          /* expected= */ null,
          /* next= */ null,
          /* keepsExpiry= */ false,
          /* deadlineNanos= */ 0);

  /**
   * Identifies a value and the version of its type, or the lack of a value. The hash is a
   * cryptographic one, because the values may be secrets that an attacker tries to match.
   */
  public static byte[] fingerprint(Cell cell) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(Fields.rest(cell.payload()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  public boolean isWrite() {
    return next != null;
  }

  /**
   * Returns whether this is a write whose condition holds for the value with the given fingerprint.
   */
  public boolean appliesTo(byte[] fingerprint) {
    return next != null && (expected == null || Arrays.equals(expected, fingerprint));
  }

  /** Returns the cell that this write puts in place of a live value or a tombstone. */
  public Cell replacementOf(Cell found) {
    Cell cell = Fields.present(next);
    return keepsExpiry && !cell.isTombstone() && found.expiresAt() != Cell.NEVER
        ? Cell.value(cell.copyValue(), found.expiresAt())
            .stamp(/* counter= */ 0, /* writer= */ 0, cell.payload().readByte())
        : cell;
  }

  /** Returns whether this is a write whose caller may have given up. */
  public boolean isOverdue(long nanos) {
    return next != null && nanos - deadlineNanos >= 0;
  }

  /** Returns the size of the new value, or 0 for a read or a deletion. */
  public int growthBytes() {
    return next == null || next.isTombstone() ? 0 : next.length;
  }

  public byte[] encode() {
    return Fields.encode(out -> {
      out.writeVarint(retries);
      out.writeArray(expected);
      out.writeArray(next == null ? null : next.toByteArray());
      Fields.writeBoolean(out, keepsExpiry);
      out.writeLong(deadlineNanos);
    });
  }

  public static Swap read(ByteInput in) {
    int retries = Fields.readInt(in);
    byte[] expected = in.readArray();
    byte[] next = in.readArray();
    Cell cell = next == null ? null : Cell.checked(next, 0, next.length);
    return new Swap(retries, expected, cell, Fields.readBoolean(in), in.readLong());
  }
}
