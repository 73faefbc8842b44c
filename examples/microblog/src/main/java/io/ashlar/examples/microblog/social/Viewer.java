package io.ashlar.examples.microblog.social;

import java.util.Set;

/**
 * The state of a user that each page needs. Immutable.
 *
 * @param authors the accounts in the user's feed, including the user's own
 * @param liked the ids of the newest posts that the user likes
 */
public record Viewer(String name, Set<String> authors, Set<Long> liked) {
  /** {@return whether this user is a follower of another one} */
  public boolean follows(String user) {
    return authors.contains(user) && !name.equals(user);
  }
}
