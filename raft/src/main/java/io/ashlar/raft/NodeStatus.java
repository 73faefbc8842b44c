package io.ashlar.raft;

import java.util.Optional;

/**
 * The state of a member at one moment.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param term the newest term that the member knows
 * @param isLeader whether it leads in that term
 * @param leader the name of the leader, if it knows one
 * @param lastIndex the index of the last entry in its log
 * @param commitIndex the index of the last entry that it knows to be committed
 * @param appliedIndex the index of the last entry that its state machine has applied
 * @param isVoter whether the committed membership counts its vote. False while it is joining or
 *     recovering from the loss of its data
 * @param clusterId the random id of its group, 0 before it belongs to one
 */
public record NodeStatus(
    long term,
    boolean isLeader,
    Optional<String> leader,
    long lastIndex,
    long commitIndex,
    long appliedIndex,
    boolean isVoter,
    long clusterId) {}
