package io.ashlar.testkit.files;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Briefly holds random files, so that they can be neither renamed nor deleted. It counts attempts
 * instead of time: a held file is released after one to three refusals. Thread-safe.
 *
 * <pre>{@code
 * CrashFileSystem disk = CrashFileSystem.builder().windows().build();
 * disk.inject(FileFault.sharingViolation(), new VirusScanner(random)::holds);
 * }</pre>
 */
public final class VirusScanner {
  private static final int HOLDING_ODDS = 4;
  private static final int MAX_REFUSALS = 3;

  private final RandomGenerator random;
  private final Map<String, Integer> refusalsLeft = new TreeMap<>();

  /**
   * Creates a scanner that holds no file yet.
   *
   * @param random chooses the files, and how long they are held
   */
  public VirusScanner(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Decides whether an operation is refused.
   *
   * @param operation the next operation of the file system
   * @return true for a rename or deletion of a file that is held
   */
  public synchronized boolean holds(FileOperation operation) {
    if (operation.kind() != OperationKind.RENAME && operation.kind() != OperationKind.DELETE) {
      return false;
    }
    Integer known = refusalsLeft.remove(operation.path());
    int left = known != null ? known : drawRefusals();
    if (left > 0) {
      refusalsLeft.put(operation.path(), left - 1);
    }
    return left > 0;
  }

  private int drawRefusals() {
    return random.nextInt(HOLDING_ODDS) == 0 ? 1 + random.nextInt(MAX_REFUSALS) : 0;
  }

  /**
   * {@return the files whose latest rename or deletion was refused} Code that retries leaves none,
   * even where it would tolerate a failure.
   */
  public synchronized Set<String> refused() {
    return Set.copyOf(refusalsLeft.keySet());
  }
}
