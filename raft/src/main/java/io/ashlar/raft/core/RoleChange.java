package io.ashlar.raft.core;

/**
 * A change of a member's role, its term or the leader it follows.
 *
 * @param role the role from now on
 * @param term the term from now on
 * @param leader the leader from now on, or {@code NO_MEMBER} if the member knows none
 * @param reason the cause, as a phrase for a log message, such as {@code no leader for 21 ticks}
 */
public record RoleChange(Role role, long term, int leader, String reason) {}
