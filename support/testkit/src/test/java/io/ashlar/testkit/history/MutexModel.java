package io.ashlar.testkit.history;

import org.jspecify.annotations.Nullable;

/**
 * The specification of one non-reentrant lock with named owners.
 *
 * <p>{@link Lock} blocks, so it can take effect only while the lock is free. {@link TryLock}
 * succeeds or is rejected immediately. {@link Unlock} succeeds if the caller holds the lock, and is
 * rejected otherwise. The state is the holder, or {@link #FREE}. Do not use this model for a lock
 * that expires. Such a lock can appear to have two holders, and relies on fencing tokens for
 * safety.
 */
final class MutexModel implements Model<String, MutexModel.Input, Reply<String>> {
  /** The state of a free lock. No owner has this name. */
  public static final String FREE = "";

  /** Creates the specification. */
  public MutexModel() {}

  @Override
  public String initialState() {
    return FREE;
  }

  @Override
  public @Nullable String next(String state, Input input) {
    return input.next(state);
  }

  @Override
  public Reply<String> output(String state, Input input) {
    return input.reply(state);
  }

  @Override
  public boolean isRead(Input input, Reply<String> output) {
    return output.equals(Reply.rejected());
  }

  /** An operation on a lock. */
  public sealed interface Input {
    /**
     * Returns the caller.
     *
     * @return the owner's name, not empty
     */
    String owner();

    /**
     * Returns the holder after this operation.
     *
     * @param holder the holder before
     * @return the holder after, or null if it cannot take place yet
     */
    @Nullable String next(String holder);

    /**
     * {@return the reply of this operation}
     *
     * @param holder the holder before
     */
    Reply<String> reply(String holder);
  }

  /**
   * Acquires the lock, waiting until it is free.
   *
   * @param owner the name of the calling client, not empty
   */
  public record Lock(String owner) implements Input {
    /**
     * Checks the name.
     *
     * @param owner the name of the calling client, not empty
     * @throws IllegalArgumentException if the name is empty
     */
    public Lock {
      requireName(owner);
    }

    @Override
    public @Nullable String next(String holder) {
      return holder.equals(FREE) ? owner : null;
    }

    @Override
    public Reply<String> reply(String holder) {
      return Reply.done();
    }

    @Override
    public String toString() {
      return "lock(" + owner + ")";
    }
  }

  /**
   * Acquires the lock if it is free.
   *
   * @param owner the name of the calling client, not empty
   */
  public record TryLock(String owner) implements Input {
    /**
     * Checks the name.
     *
     * @param owner the name of the calling client, not empty
     * @throws IllegalArgumentException if the name is empty
     */
    public TryLock {
      requireName(owner);
    }

    @Override
    public String next(String holder) {
      return holder.equals(FREE) ? owner : holder;
    }

    @Override
    public Reply<String> reply(String holder) {
      return Reply.doneIf(holder.equals(FREE));
    }

    @Override
    public String toString() {
      return "tryLock(" + owner + ")";
    }
  }

  /**
   * Releases the lock.
   *
   * @param owner the name of the calling client, not empty
   */
  public record Unlock(String owner) implements Input {
    /**
     * Checks the name.
     *
     * @param owner the name of the calling client, not empty
     * @throws IllegalArgumentException if the name is empty
     */
    public Unlock {
      requireName(owner);
    }

    @Override
    public String next(String holder) {
      return holder.equals(owner) ? FREE : holder;
    }

    @Override
    public Reply<String> reply(String holder) {
      return Reply.doneIf(holder.equals(owner));
    }

    @Override
    public String toString() {
      return "unlock(" + owner + ")";
    }
  }

  private static void requireName(String owner) {
    if (owner.isEmpty()) {
      throw new IllegalArgumentException("owner is empty, which means that the lock is free");
    }
  }
}
