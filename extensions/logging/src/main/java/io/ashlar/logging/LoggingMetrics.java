package io.ashlar.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.Search;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * The meters of all {@link NonBlockingAppender}s that are attached to a logger: the counter {@code
 * ashlar.logging.lost} with the tag {@code level}, and the gauge {@code ashlar.logging.queue} in
 * bytes.
 *
 * <p>Needs {@code io.micrometer:micrometer-core} and {@code ch.qos.logback:logback-classic}.
 */
public final class LoggingMetrics implements MeterBinder {
  private final LoggerContext context;

  /**
   * Creates the meters of the application's logging.
   *
   * @throws IllegalStateException if SLF4J is not bound to Logback
   */
  public LoggingMetrics() {
    this(boundContext());
  }

  /**
   * Creates the meters of one context.
   *
   * @param context has the loggers
   */
  public LoggingMetrics(LoggerContext context) {
    this.context = Objects.requireNonNull(context, "context");
  }

  private static LoggerContext boundContext() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext bound) {
      return bound;
    }
    throw new IllegalStateException(
        "SLF4J is bound to " + LoggerFactory.getILoggerFactory() + " instead of Logback");
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Collection<Meter> predecessors =
        Search.in(registry).name(name -> name.startsWith("ashlar.logging.")).meters();
    if (!predecessors.isEmpty()) {
      predecessors.forEach(registry::remove);
      LoggerFactory.getLogger(LoggingMetrics.class)
          .warn("LoggingMetrics replaces the meters of an earlier binding; bind it only once");
    }
    for (Severity severity : Severity.values()) {
      FunctionCounter.builder(
              "ashlar.logging.lost",
              context,
              loggers -> (double) NonBlockingAppender.lostLines(loggers, severity))
          .tag("level", severity.name().toLowerCase(Locale.ROOT))
          .description("Log lines that were dropped or could not be written")
          .register(registry);
    }
    Gauge.builder("ashlar.logging.queue", context, LoggingMetrics::queuedBytes)
        .baseUnit("bytes")
        .description("Memory of the log lines that wait to be written")
        .register(registry);
  }

  private static double queuedBytes(LoggerContext loggers) {
    Set<NonBlockingAppender> found = new HashSet<>();
    for (Logger logger : loggers.getLoggerList()) {
      logger
          .iteratorForAppenders()
          .forEachRemaining(appender -> {
            if (appender instanceof NonBlockingAppender queued) {
              found.add(queued);
            }
          });
    }
    return (double) found.stream().mapToLong(NonBlockingAppender::queuedBytes).sum();
  }
}
