package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Durability;
import java.util.Objects;

/**
 * The options of a write. Immutable.
 *
 * @param durability the failures that the write survives once it has returned
 * @param onStall what to do if the write would have to wait for flushes and compactions
 */
public record WriteOptions(Durability durability, StallPolicy onStall) {
  private static final WriteOptions DEFAULTS =
      new WriteOptions(Durability.OS_BUFFERED, StallPolicy.block());
  private static final WriteOptions SYNC = DEFAULTS.with(Durability.SYNC);

  /**
   * Checks the options.
   *
   * @param durability see the record
   * @param onStall see the record
   */
  public WriteOptions {
    Objects.requireNonNull(durability, "durability");
    Objects.requireNonNull(onStall, "onStall");
  }

  /**
   * Returns the default options: the write survives the end of the process, and waits if necessary.
   *
   * @return {@link Durability#OS_BUFFERED}, {@link StallPolicy#block()}
   */
  public static WriteOptions ofDefaults() {
    return DEFAULTS;
  }

  /**
   * Returns options for a write that survives a power loss, and waits if necessary.
   *
   * @return {@link Durability#SYNC}, {@link StallPolicy#block()}
   */
  public static WriteOptions sync() {
    return SYNC;
  }

  /**
   * {@return the same options with another durability}
   *
   * @param other the durability
   */
  public WriteOptions with(Durability other) {
    return new WriteOptions(other, onStall);
  }

  /**
   * {@return the same options with another stall policy}
   *
   * @param other the policy
   */
  public WriteOptions with(StallPolicy other) {
    return new WriteOptions(durability, other);
  }
}
