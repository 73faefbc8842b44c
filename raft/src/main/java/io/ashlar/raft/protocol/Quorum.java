package io.ashlar.raft.protocol;

import java.util.List;
import java.util.function.IntToLongFunction;

/** Computes the value that a majority of the voters has reached, in both halves of a membership. */
public final class Quorum {
  private final int[] oldVoters;
  private final int[] newVoters;
  private final boolean isJoint;
  private final long[] sorted;

  /** Creates the quorum of a membership. It reuses a buffer, so it is not thread-safe. */
  public Quorum(Membership membership) {
    List<Member> members = membership.members();
    oldVoters = members.stream().filter(Member::isOldVoter).mapToInt(Member::id).toArray();
    newVoters = members.stream().filter(Member::isNewVoter).mapToInt(Member::id).toArray();
    isJoint = membership.isJoint();
    sorted = new long[members.size()];
  }

  /** Returns the largest number that a quorum has reached, 0 if there are no voters. */
  public long agreed(IntToLongFunction reached) {
    long agreed = median(newVoters, reached);
    return isJoint ? Math.min(agreed, median(oldVoters, reached)) : agreed;
  }

  /**
   * Insertion-sorts the values in descending order, and returns the middle one. That value and
   * those before it form the smallest majority.
   */
  private long median(int[] voters, IntToLongFunction reached) {
    for (int i = 0; i < voters.length; i++) {
      long value = reached.applyAsLong(voters[i]);
      int position = i;
      for (; position > 0 && sorted[position - 1] < value; position--) {
        sorted[position] = sorted[position - 1];
      }
      sorted[position] = value;
    }
    return voters.length == 0 ? 0 : sorted[voters.length / 2];
  }
}
