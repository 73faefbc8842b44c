package io.ashlar.network.log;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs warnings at a limited rate: each line once in a period, and only a few different ones. Not
 * thread-safe.
 */
public final class ThrottledLog {

  /**
   * The calls of {@link #check} in one period, which is a minute with the peers' default timeout.
   */
  private static final int CHECKS_PER_PERIOD = 240;

  private final Logger logger;
  private final String self;
  private final int maxLines;
  private final Set<String> logged = new HashSet<>();
  private int checks;
  private long suppressed;

  /** Creates the log of a cluster member or client. */
  public ThrottledLog(String self, int maxLines) {
    this(LoggerFactory.getLogger("io.ashlar.network.peer.Peers"), self, maxLines);
  }

  public ThrottledLog(Logger logger, String self, int maxLines) {
    this.logger = logger;
    this.self = self;
    this.maxLines = maxLines;
  }

  public void warn(String line, @Nullable Throwable failure) {
    if (logged.size() < maxLines && logged.add(line)) {
      logger.warn("{}: {}", self, line, failure);
    } else if (!logged.contains(line)) {
      suppressed++;
    }
  }

  public void info(String line) {
    if (logged.size() < maxLines && logged.add(line)) {
      logger.info("{}: {}", self, line);
    }
  }

  /** Starts a new period when one is due. The owner calls this at regular intervals. */
  public void check() {
    if (++checks % CHECKS_PER_PERIOD == 0) {
      startPeriod();
    }
  }

  /** Allows each line again, and reports how many were suppressed. */
  public void startPeriod() {
    logged.clear();
    if (suppressed > 0) {
      logger.warn("{}: {} further warnings about connections were suppressed", self, suppressed);
      suppressed = 0;
    }
  }
}
