package io.ashlar.examples.course.homework.raft;

/** A command, and the term of the leader that created the entry. */
public record Entry(long term, String command) {
  @Override
  public String toString() {
    return "'" + command + "' of term " + term;
  }
}
