package io.ashlar.kv.version;

import io.ashlar.network.bytes.CodecException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Cells with one version, of which the latest remains.
 *
 * <p>Versions are ordered by hybrid timestamp. Versions with equal timestamps come from different
 * nodes, and all replicas must choose the same one: a tombstone is greater than a value, then the
 * greater actor wins, then the greater bytes.
 *
 * <table>
 *   <caption>Layout of a cell; numbers are big-endian</caption>
 *   <tr><th>offset</th><th>bytes</th><th>field</th></tr>
 *   <tr><td>0</td><td>1</td><td>flags: 1 tombstone, 2 expires</td></tr>
 *   <tr><td>1</td><td>8</td><td>hybrid timestamp</td></tr>
 *   <tr><td>9</td><td>8</td><td>actor: the node and its incarnation</td></tr>
 *   <tr><td>17</td><td>0 or 8</td><td>milliseconds since 1970 at which the value expires</td></tr>
 *   <tr><td>17 or 25</td><td></td><td>value</td></tr>
 * </table>
 */
public final class LastWriteWins implements ConflictRules {
  /** Means that a value does not expire. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final int TOMBSTONE = 1;
  private static final int EXPIRES = 2;
  private static final int TIMESTAMP_OFFSET = 1;
  private static final int ACTOR_OFFSET = 9;
  private static final int HEADER_SIZE = 17;

  /** Creates the rules. They have no state. */
  public LastWriteWins() {}

  /**
   * Returns a cell with a value.
   *
   * @param timestamp the hybrid timestamp
   * @param actor the node and its incarnation
   * @param value copied
   * @param expiresAtMillis milliseconds since 1970, or {@link #NEVER}
   * @return the cell
   */
  public static byte[] value(long timestamp, long actor, byte[] value, long expiresAtMillis) {
    int offset = expiresAtMillis == NEVER ? HEADER_SIZE : HEADER_SIZE + Long.BYTES;
    byte[] cell = new byte[offset + value.length];
    if (expiresAtMillis != NEVER) {
      cell[0] = EXPIRES;
      LONGS.set(cell, HEADER_SIZE, expiresAtMillis);
    }
    LONGS.set(cell, TIMESTAMP_OFFSET, timestamp);
    LONGS.set(cell, ACTOR_OFFSET, actor);
    System.arraycopy(value, 0, cell, offset, value.length);
    return cell;
  }

  /**
   * Returns a cell that marks a deletion.
   *
   * @param timestamp the hybrid timestamp
   * @param actor the node and its incarnation
   * @return the cell
   */
  public static byte[] tombstone(long timestamp, long actor) {
    byte[] cell = new byte[HEADER_SIZE];
    cell[0] = TOMBSTONE;
    LONGS.set(cell, TIMESTAMP_OFFSET, timestamp);
    LONGS.set(cell, ACTOR_OFFSET, actor);
    return cell;
  }

  /**
   * Returns the value in a cell.
   *
   * @param cell the cell
   * @param nowMillis the time of day, for values that expire
   * @return a copy; null if the value was deleted or has expired
   */
  public static byte @Nullable [] valueOf(byte[] cell, long nowMillis) {
    if (isTombstone(cell)) {
      return null;
    }
    if ((cell[0] & EXPIRES) == 0) {
      return Arrays.copyOfRange(cell, HEADER_SIZE, cell.length);
    }
    return (long) LONGS.get(cell, HEADER_SIZE) <= nowMillis
        ? null
        : Arrays.copyOfRange(cell, HEADER_SIZE + Long.BYTES, cell.length);
  }

  /**
   * Returns whether a cell marks a deletion.
   *
   * @param cell the cell
   * @return true for tombstones, false for values, even if they have expired
   */
  public static boolean isTombstone(byte[] cell) {
    return (cell[0] & TOMBSTONE) != 0;
  }

  /**
   * Returns the actor of a cell.
   *
   * @param cell the cell
   * @return the node and its incarnation
   */
  public static long actorOf(byte[] cell) {
    return (long) LONGS.get(cell, ACTOR_OFFSET);
  }

  @Override
  public byte[] merge(byte[] stored, byte[] incoming) {
    return compare(incoming, stored) > 0 ? incoming : stored;
  }

  private int compare(byte[] one, byte[] other) {
    int order = Long.compareUnsigned(timestamp(one), timestamp(other));
    if (order == 0) {
      order = Boolean.compare(isTombstone(one), isTombstone(other));
    }
    if (order == 0) {
      order = Long.compareUnsigned(actorOf(one), actorOf(other));
    }
    return order == 0 ? Arrays.compareUnsigned(one, other) : order;
  }

  /** Mixes timestamp and actor, which no two versions share. */
  @Override
  public long digest(byte[] cell) {
    long mixed = (timestamp(cell) * 0x9e3779b97f4a7c15L) ^ actorOf(cell);
    return mixed == 0 ? 1 : mixed;
  }

  @Override
  public long timestamp(byte[] cell) {
    return (long) LONGS.get(cell, TIMESTAMP_OFFSET);
  }

  @Override
  public void check(byte[] bytes) {
    int least = HEADER_SIZE + (bytes.length > 0 && (bytes[0] & EXPIRES) != 0 ? Long.BYTES : 0);
    if (bytes.length < least || (bytes[0] & ~(TOMBSTONE | EXPIRES)) != 0) {
      throw new CodecException("a cell of " + bytes.length + " bytes is malformed");
    }
  }
}
