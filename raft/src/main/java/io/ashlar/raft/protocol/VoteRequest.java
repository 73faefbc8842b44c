package io.ashlar.raft.protocol;

/**
 * A candidate asks for a vote (paper, section 5.2).
 *
 * @param from the candidate
 * @param to the voter
 * @param term the term in which the candidate wants to lead
 * @param lastIndex the index of the candidate's last entry; with the term it shows whether the
 *     candidate has every committed entry (paper, section 5.4.1)
 * @param lastTerm the term of the candidate's last entry
 * @param preVote whether the candidate only asks if it would win (thesis, section 9.6); a pre-vote
 *     changes neither the voter's term nor its vote
 * @param isTransfer whether the leader has asked for this election, so that members vote even
 *     though they still receive its heartbeats (thesis, section 4.2.3)
 */
public record VoteRequest(
    int from, int to, long term, long lastIndex, long lastTerm, boolean preVote, boolean isTransfer)
    implements Message {}
