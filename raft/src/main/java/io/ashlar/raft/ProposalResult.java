package io.ashlar.raft;

import java.util.Optional;

/**
 * The outcome of a proposed command. Only {@link Unknown} leaves open whether the command is
 * applied.
 *
 * <pre>{@code
 * ProposalResult result = node.proposeAsync(command).join();
 * if (result instanceof ProposalResult.Committed committed) {
 *   reply(committed.result());
 * }
 * }</pre>
 */
public sealed interface ProposalResult {
  /**
   * {@return false only if the command certainly has no effect, so that it can be proposed again}
   */
  default boolean maybeExecuted() {
    return this instanceof Committed || this instanceof Unknown;
  }

  /**
   * A majority has stored the command, and the leader has applied it. The other members, including
   * the one that proposed it, apply it shortly afterwards. {@link RaftNode#read} waits for that.
   *
   * @param index the position of the command in the replicated log
   * @param result the result of {@link StateMachine#apply}
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Committed(long index, byte[] result) implements ProposalResult {}

  /**
   * No leader was found in time. The command was not stored and can be proposed again.
   *
   * @param leader the name of the leader, if one became known meanwhile
   */
  record NotLeader(Optional<String> leader) implements ProposalResult {}

  /**
   * The command was not stored and never will be. It can be proposed again.
   *
   * @param reason for example that too many commands are in progress
   */
  record Dropped(String reason) implements ProposalResult {}

  /**
   * The leader did not store the command, because it is malformed or requires a newer state machine
   * version than the group supports.
   *
   * @param reason from {@link StateMachine#versionOf}
   */
  record Rejected(String reason) implements ProposalResult {}

  /**
   * The command may or may not be applied, now or later. This happens if the leader steps down or
   * stops before a majority has acknowledged the command, and after a timeout. Proposing it again
   * can apply it twice.
   *
   * @param reason what has happened
   */
  record Unknown(String reason) implements ProposalResult {}
}
