package io.ashlar.raft.simulation;

import io.ashlar.conventions.SourcePatch;

/**
 * A classic mistake, as a patch of the production code.
 *
 * @param trap the mistake in a few words
 * @param file the source file below {@code io/ashlar/raft}, without its ending
 * @param original a string that occurs once in the file
 * @param replacement the mistake
 * @param finder what finds it: the number of a seed, or the test method of another simulation
 */
record Mutant(String trap, String file, String original, String replacement, String finder) {
  /** Returns a class of the module or its tests, loaded together with this mistake. */
  Class<?> load(String name) {
    return new SourcePatch("io.ashlar.raft", file, original, replacement).load(name);
  }

  @Override
  public String toString() {
    return trap;
  }
}
