package io.ashlar.raft.core;

import java.util.List;

/**
 * The state of a core at one moment, for diagnostics.
 *
 * @param role the member's role
 * @param term its term
 * @param vote the member that received its vote in that term, or {@code NO_MEMBER} if none
 * @param leader the leader that it knows, or {@code NO_MEMBER} if none
 * @param commitIndex the last entry that it knows to be committed
 * @param lastIndex its last entry
 * @param durableIndex its last entry that is on its disk
 * @param peers the other members, in order
 */
public record CoreStatus(
    Role role,
    long term,
    int vote,
    int leader,
    long commitIndex,
    long lastIndex,
    long durableIndex,
    List<MemberStatus> peers) {}
