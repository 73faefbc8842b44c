package io.ashlar.logging;

import ch.qos.logback.classic.Level;

/** The order in which lines are dropped. */
enum Severity {
  DEBUG,
  INFO,
  WARN,
  ERROR;

  static Severity of(Level level) {
    return switch (level.toInt()) {
      case Level.ERROR_INT -> ERROR;
      case Level.WARN_INT -> WARN;
      case Level.INFO_INT -> INFO;
      default -> DEBUG;
    };
  }
}
