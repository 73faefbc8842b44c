package io.ashlar.raft.protocol;

/**
 * A message between two members. It may be lost, delayed, duplicated or reordered.
 *
 * <p>Members are identified by their {@linkplain Member#id ids}. Every message carries the term of
 * its sender, because terms are Raft's logical clock (paper, section 5.1): a member that sees a
 * newer term adopts it, and a member that receives an older term rejects the message.
 */
public sealed interface Message
    permits VoteRequest,
        VoteResponse,
        AppendRequest,
        AppendResponse,
        SnapshotRequest,
        TimeoutNow,
        ReadIndexRequest,
        ReadIndexResponse {
  /**
   * Returns the sender.
   *
   * @return a positive member id
   */
  int from();

  /**
   * Returns the receiver.
   *
   * @return a positive member id
   */
  int to();

  /**
   * Returns the sender's term.
   *
   * @return the term; in a pre-vote, the term that the candidate would begin
   */
  long term();
}
