package io.ashlar.storage.lsm.state;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The components opened so far, to be closed in reverse order, either with the store or when
 * opening it fails half-way. If one component fails to close, the others are closed nevertheless.
 * Not thread-safe.
 */
public final class ResourceStack implements AutoCloseable {
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  /** Adds a component and returns it. */
  public <T extends AutoCloseable> T add(T part) {
    parts.push(part);
    return part;
  }

  /**
   * Closes all components. If any of them fails, throws the first exception with the others
   * suppressed. Idempotent.
   */
  @Override
  public void close() {
    if (parts.isEmpty()) {
      return;
    }
    AutoCloseable last = parts.pop();
    try (this) {
      last.close();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
