package io.ashlar.examples.course.homework;

/** A broken property or rule of Raft. {@link RaftCluster} adds the seed and the last events. */
final class RaftViolation extends AssertionError {
  private static final long serialVersionUID = 1;

  /**
   * @param property the name of the property or rule in the paper
   * @param observation what the members did
   * @param advice the rule that prevents it
   */
  RaftViolation(String property, String observation, String advice) {
    super(property + ": " + observation + ".\n" + advice);
  }
}
