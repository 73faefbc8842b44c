package io.ashlar.raft.core;

import io.ashlar.raft.protocol.VoteDecision;
import org.jspecify.annotations.Nullable;

/**
 * A member's view of another one.
 *
 * @param member the other member
 * @param silentTicks how many ticks have passed since the last message from it, -1 if none came
 * @param matchIndex the last entry of this leader that the other member is known to hold; 0 if this
 *     member does not lead
 * @param needsSnapshot whether this member leads, and no longer has the entries that the other
 *     member needs next
 * @param lastDecision how the other member responded to this member's last candidacy, null if it
 *     has not responded
 */
public record MemberStatus(
    int member,
    long silentTicks,
    long matchIndex,
    boolean needsSnapshot,
    @Nullable VoteDecision lastDecision) {}
