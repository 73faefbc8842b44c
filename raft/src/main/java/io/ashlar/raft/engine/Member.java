package io.ashlar.raft.engine;

/**
 * A member of the cluster.
 *
 * @param id its position among the sorted names, from 1
 * @param name its name
 */
record Member(int id, String name) {
  @Override
  public String toString() {
    return name;
  }
}
