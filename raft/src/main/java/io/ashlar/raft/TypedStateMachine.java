package io.ashlar.raft;

import io.ashlar.raft.engine.CommandSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A state machine whose commands and results are Java objects. Clients call {@link
 * RaftClient#call(CommandTypes, Object)}. The leader rejects commands that it cannot decode. Extend
 * {@link QueryableStateMachine} instead if clients outside the group read the state.
 *
 * <p>Members with different releases of the application never apply a command differently because
 * its type has changed. The leader rejects a command that uses a field, constant or variant which a
 * member is known to lack. A member that finds one in its log or in a snapshot stops, and recovers
 * when it is upgraded. A field that has its default value does not count as used.
 *
 * @param <C> the type of commands
 * @param <R> the type of results
 */
public abstract class TypedStateMachine<C, R> implements StateMachine {
  private final CommandTypes<C, R> types;

  /**
   * Creates a state machine.
   *
   * @param types the command and result types, which clients must use too
   */
  protected TypedStateMachine(CommandTypes<C, R> types) {
    this.types = Objects.requireNonNull(types, "types");
  }

  final CommandSchema commandSchema() {
    return types.commands;
  }

  /**
   * Applies a command, under the rules of {@link StateMachine#apply}.
   *
   * @param index the position of the command in the log
   * @param command the command
   * @return the result. If the codec rejects it, the command still counts as applied, and the
   *     caller gets an {@link UnknownOutcomeException} with the reason
   */
  protected abstract R execute(long index, C command);

  /**
   * {@return how the state is saved and restored, usually {@link Snapshotter#ofValue}} Called while
   * the member is built, so that an unsupported type fails early, and again for each use.
   */
  protected abstract Snapshotter snapshotter();

  /**
   * {@return the oldest {@link #version} that understands a command; 1 by default} Raise it for a
   * change of meaning that the type does not show. A new field, constant or variant needs no
   * version. The rules of {@link StateMachine#versionOf} apply.
   *
   * @param command the command
   * @throws IllegalArgumentException to reject a command before it is logged, such as one whose key
   *     is too long for your store
   */
  protected int requiredVersion(C command) {
    return 1;
  }

  @Override
  public final byte[] apply(long index, byte[] command) {
    return types.encodeResultOrReason(execute(index, types.decodeCommand(command)));
  }

  @Override
  public final SnapshotTask snapshot(Path folder) throws IOException {
    return snapshotter().snapshot(folder);
  }

  @Override
  public final void restore(Path folder) throws IOException {
    snapshotter().restore(folder);
  }

  @Override
  public byte[] query(byte[] query) {
    throw new UnsupportedOperationException(
        getClass().getName() + " has no queries; extend QueryableStateMachine to respond to them");
  }

  @Override
  public final int versionOf(byte[] command) {
    return requiredVersion(Objects.requireNonNull(types.decodeCommand(command), "command"));
  }
}
