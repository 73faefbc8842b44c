package io.ashlar.examples.launcher;

import java.util.Locale;

/** The result of probing a node. */
public enum State {
  /** It has finished its start, and runs. */
  UP,
  /** Its process runs, and is not ready yet. */
  STARTING,
  /** Its process exists, but is suspended or does not respond. */
  SILENT,
  /** Its process has ended. */
  DOWN;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
