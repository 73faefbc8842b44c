package io.ashlar.examples.course.homework.raft;

import java.util.List;

/**
 * The requests and replies of Figures 2 and 13 of the paper. A reply is a message of its own, and
 * any message can be lost, arrive late or arrive twice. The receiver is told the sender's name, so
 * there is no candidateId or leaderId.
 */
public sealed interface Message {
  /** Returns the sender's current term at the time of sending. */
  long term();

  /** A candidate's request for a vote. */
  record RequestVote(long term, int lastLogIndex, long lastLogTerm) implements Message {}

  /** The reply to {@link RequestVote}. */
  record VoteReply(long term, boolean voteGranted) implements Message {}

  /** A leader's request to append entries. Without entries, it is a heartbeat. */
  record AppendEntries(
      long term, int prevLogIndex, long prevLogTerm, List<Entry> entries, int leaderCommit)
      implements Message {
    public AppendEntries {
      entries = List.copyOf(entries);
    }

    @Override
    public String toString() {
      return "AppendEntries[term=%s, prevLogIndex=%s, prevLogTerm=%s, entries=%s, leaderCommit=%s]"
          .formatted(term, prevLogIndex, prevLogTerm, entries.size(), leaderCommit);
    }
  }

  /**
   * The reply to {@link AppendEntries} and to {@link InstallSnapshot}.
   *
   * @param matchIndex on success, the index up to which the follower's log is now known to match
   *     the leader's: prevLogIndex plus the number of entries, or the snapshot's index. Otherwise
   *     0. Figure 2 lacks this field, because an RPC's caller knows which request a reply is for.
   */
  record AppendReply(long term, boolean success, int matchIndex) implements Message {}

  /**
   * A leader's whole snapshot, for a follower that needs entries which the leader has discarded.
   */
  record InstallSnapshot(long term, Snapshot snapshot) implements Message {
    @Override
    public String toString() {
      return "InstallSnapshot[term=" + term + ", index=" + snapshot.index() + "]";
    }
  }
}
