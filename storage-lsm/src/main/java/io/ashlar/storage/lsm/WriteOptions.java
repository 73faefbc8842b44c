package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Durability;
import java.util.Objects;

/** The options of a write. Immutable. */
public final class WriteOptions {
  private static final WriteOptions SYNC = new WriteOptions(Durability.SYNC, StallPolicy.block());

  private final Durability durability;
  private final StallPolicy onStall;

  private WriteOptions(Durability durability, StallPolicy onStall) {
    Objects.requireNonNull(durability, "durability");
    Objects.requireNonNull(onStall, "onStall");
    this.durability = durability;
    this.onStall = onStall;
  }

  /**
   * Returns the default options: the write survives a power loss, and waits if necessary.
   *
   * @return {@link Durability#SYNC}, {@link StallPolicy#block()}
   */
  public static WriteOptions ofDefaults() {
    return SYNC;
  }

  /**
   * Returns the default options under a name that states their durability. Pass them to a write
   * that must survive a power loss in a store whose other writes are buffered.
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
