package io.ashlar.benchmarks.harness;

/** The role of a subject in its comparison. */
public enum Role {
  /** Our system, which the case is about. Each case has exactly one. */
  OURS,
  /**
   * Our system again under another name. Both must have equal results. If they differ, the machine
   * was too noisy, and no result of the run should be quoted.
   */
  TWIN,
  /** An older version of ours, measured in the same rounds. */
  BEFORE,
  /** A system of another project. */
  PEER,
  /** A physical limit measured in the same run, for example a raw fdatasync. */
  LIMIT,
  /** Another mode of our own system: an experiment that is shown but has no goal of its own. */
  MODE
}
