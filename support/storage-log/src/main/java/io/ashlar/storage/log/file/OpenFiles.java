package io.ashlar.storage.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds how many files are open at the same time. When one more file is opened, the file that was
 * opened first is closed. Its owner does not notice, because the next read opens it again: see
 * {@link UninterruptibleChannel}.
 *
 * <p>The order of opening is used instead of the order of use, so that a read costs nothing extra.
 * Thread-safe. While several threads open files, the limit may be exceeded by one for each thread.
 */
public final class OpenFiles {
  private final int limit;

  /** In the order of opening. */
  @GuardedBy("this")
  private final Set<UninterruptibleChannel> open = new LinkedHashSet<>();

  /**
   * Creates a bound for files that are opened later.
   *
   * @param limit the maximum number of open files, at least 1
   */
  public OpenFiles(int limit) {
    this.limit = limit;
  }

  void opened(UninterruptibleChannel file) {
    UninterruptibleChannel first = null;
    synchronized (this) {
      open.remove(file);
      open.add(file);
      if (open.size() > limit) {
        Iterator<UninterruptibleChannel> inOrder = open.iterator();
        first = inOrder.next();
        inOrder.remove();
      }
    }
    if (first != null) {
      first.closeUntilNextUse();
    }
  }

  synchronized void closed(UninterruptibleChannel file) {
    open.remove(file);
  }
}
