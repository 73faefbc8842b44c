package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Durability;
import java.util.Objects;

/** The options of a write. Immutable. */
public final class WriteOptions {
  private static final WriteOptions DEFAULTS =
      new WriteOptions(Durability.OS_BUFFERED, StallPolicy.block());
  private static final WriteOptions SYNC = DEFAULTS.with(Durability.SYNC);

  private final Durability durability;
  private final StallPolicy onStall;

  private WriteOptions(Durability durability, StallPolicy onStall) {
    Objects.requireNonNull(durability, "durability");
    Objects.requireNonNull(onStall, "onStall");
    this.durability = durability;
    this.onStall = onStall;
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
   * @param durability the failures that the write survives once it has returned
   */
  public WriteOptions with(Durability durability) {
    return new WriteOptions(durability, onStall);
  }

  /**
   * {@return the same options with another stall policy}
   *
   * @param onStall what to do if the write would have to wait for flushes and compactions
   */
  public WriteOptions with(StallPolicy onStall) {
    return new WriteOptions(durability, onStall);
  }

  /** {@return the failures that the write survives once it has returned} */
  public Durability durability() {
    return durability;
  }

  /** {@return what to do if the write would have to wait for flushes and compactions} */
  public StallPolicy onStall() {
    return onStall;
  }

  @Override
  public String toString() {
    return "WriteOptions[durability=%s, onStall=%s]".formatted(durability, onStall);
  }
}
