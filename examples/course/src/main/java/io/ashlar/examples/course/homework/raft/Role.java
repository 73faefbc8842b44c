package io.ashlar.examples.course.homework.raft;

/** The three states of a member, from Figure 4 of the paper. */
public enum Role {
  FOLLOWER,
  CANDIDATE,
  LEADER
}
