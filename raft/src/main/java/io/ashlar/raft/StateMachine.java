package io.ashlar.raft;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that all members replicate.
 *
 * <p>Each member applies the same commands in the same order. So the state must depend on nothing
 * else: no clock, no randomness, no iteration order of a hash table. A committed command cannot be
 * withdrawn. If it is invalid, for example because an account has insufficient funds, report that
 * in the result instead of throwing an exception.
 *
 * <p>Unless it is a {@link DurableStateMachine}, a state begins empty with each start. The member
 * restores the newest snapshot and applies the commands after it again.
 *
 * <p>One member's state machine may be slower than the others. Once about 64 MiB of commands are
 * waiting for it, the member accepts new commands only as fast as it applies them.
 *
 * <p>Called by one thread at a time, except for {@link #versionOf}. A leader whose state machine
 * makes no progress for five seconds steps down.
 */
public interface StateMachine extends Snapshotter {
  /**
   * Applies a command.
   *
   * <p>An exception stops this member, because a state that has missed a command would permanently
   * diverge from the other replicas. The command is committed, so it also stops every other member,
   * and does so again after each restart. Corrected code recovers all committed commands. To reject
   * a command before it is logged, throw from {@link #versionOf}.
   *
   * @param index the position of the command in the replicated log. It increases with each call
   * @param command the bytes that were proposed. They must not be modified
   * @return the result for the caller that proposed the command, or null, which is the same as no
   *     bytes. It is copied, and used on that member only. A caller on a follower gets at most 8
   *     MiB
   */
  byte @Nullable [] apply(long index, byte[] command);

  /**
   * Responds to {@link RaftClient#query(byte[])}, without changing the state.
   *
   * @param query the client's bytes
   * @return the result. An exception fails only this query
   */
  default byte[] query(byte[] query) {
    throw new UnsupportedOperationException(getClass().getName() + " has no queries");
  }

  /**
   * Starts a query that may wait for a change of the state: a long poll.
   *
   * <p>A client repeats its query until it has a result or its timeout expires, and this method
   * runs again for each repetition, perhaps on another member. The first repetition follows
   * immediately. The query itself must therefore say what it waits for, such as "a version above
   * 7".
   *
   * @param query the client's bytes
   * @return a supplier of the result. The member calls it immediately, and again after new commands
   *     for as long as it returns null, for up to two seconds. By default it calls {@link #query}
   */
  default Supplier<byte @Nullable []> poll(byte[] query) {
    return () -> Objects.requireNonNull(query(query), "the result of a query");
  }

  /**
   * {@return the newest version of commands that this release understands; at least 1, the default}
   * The group's version is the lowest version among its members, and never decreases. A member
   * whose release is older than the group's version stops.
   */
  default int version() {
    return 1;
  }

  /**
   * {@return the oldest {@link #version} that understands a command; 1 by default} The leader calls
   * this before it appends a command, and rejects those above the group's version. It runs in the
   * event loop, so it must not block or use the state.
   *
   * @param command as for {@link #apply}
   * @throws IllegalArgumentException if the command is malformed, which rejects it
   */
  default int versionOf(byte[] command) {
    return 1;
  }

  /**
   * Discards state that must not outlive a group, such as leases. Called after {@link #restore} if
   * the snapshot comes from {@link RaftRecovery}.
   *
   * @param index greater than all indexes and terms of the earlier group
   */
  default void beginEpoch(long index) {}
}
