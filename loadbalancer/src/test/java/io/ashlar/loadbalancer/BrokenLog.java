package io.ashlar.loadbalancer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Makes every use of one logger throw, as with a logging backend that does not match its API. */
final class BrokenLog extends TurboFilter {
  private final String logger;

  private BrokenLog(Class<?> logger) {
    this.logger = logger.getName();
  }

  static void during(Class<?> logger, Runnable action) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    BrokenLog broken = new BrokenLog(logger);
    context.addTurboFilter(broken);
    try {
      action.run();
    } finally {
      context.getTurboFilterList().remove(broken);
    }
  }

  @Override
  public FilterReply decide(
      Marker marker,
      Logger used,
      Level level,
      String format,
      Object[] parameters,
      Throwable failure) {
    if (used.getName().equals(logger)) {
      throw new NoSuchMethodError("atWarn");
    }
    return FilterReply.NEUTRAL;
  }
}
