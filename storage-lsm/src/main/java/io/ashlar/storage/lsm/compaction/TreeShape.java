package io.ashlar.storage.lsm.compaction;

/**
 * The target sizes of a strategy.
 *
 * @param runs the number of files in level 0, or of runs of similar size, that triggers a
 *     compaction; at least 2
 * @param baseBytes the size to which a small level's limit is raised, but never beyond a third of
 *     the level below. A level is used only if its limit is at least a third of this size
 * @param ratio the size ratio between each level and the one above it; at least 2
 * @param fileBytes the minimum size at which a new file is begun
 */
public record TreeShape(int runs, long baseBytes, int ratio, long fileBytes) {
  /** Files have their minimum size until there are this many. */
  static final int FEW_FILES = 64;

  /** Checks the ranges of the sizes. */
  public TreeShape {
    check(runs >= 2, "runs", runs, 2);
    check(baseBytes >= 1, "baseBytes", baseBytes, 1);
    check(ratio >= 2, "ratio", ratio, 2);
    check(fileBytes >= 1, "fileBytes", fileBytes, 1);
  }

  /**
   * Returns the size at which a new file is begun in a sorted run of the given size. Small files
   * cost memory and descriptors, and large ones make each compaction long. In a large run, their
   * size and their number therefore both grow with the square root of the data.
   */
  public long fileBytesFor(long runBytes) {
    long balanced = (long) Math.sqrt((double) runBytes * fileBytes) / 2;
    return Math.max(fileBytes, Math.min(runBytes / FEW_FILES, balanced));
  }

  private static void check(boolean isValid, String name, long value, int minimum) {
    if (!isValid) {
      throw new IllegalArgumentException(name + "=" + value + ", must be at least " + minimum);
    }
  }
}
