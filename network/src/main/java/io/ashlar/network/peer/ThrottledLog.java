package io.ashlar.network.peer;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs warnings at a limited rate: each line once in a period, and only a few different ones.
 * Confined to the event loop.
 */
final class ThrottledLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.network.peer.Peers");

  /** A minute with the default timeout. */
  private static final int PERIOD_CHECKS = 240;

  private final String self;
  private final int maxLines;
  private final Set<String> logged = new HashSet<>();
  private int checks;
  private long suppressed;

  ThrottledLog(String self, int maxLines) {
    this.self = self;
    this.maxLines = maxLines;
  }

  void warn(String line, @Nullable Throwable failure) {
    if (logged.size() < maxLines && logged.add(line)) {
      LOG.atWarn().addKeyValue("name", self).setCause(failure).log("{}: {}", self, line);
    } else if (!logged.contains(line)) {
      suppressed++;
    }
  }

  void info(String line) {
    if (logged.size() < maxLines && logged.add(line)) {
      LOG.atInfo().addKeyValue("name", self).log("{}: {}", self, line);
    }
  }

  /** Called at regular intervals. */
  void check() {
    if (++checks % PERIOD_CHECKS == 0) {
      logged.clear();
      if (suppressed > 0) {
        LOG.atWarn()
            .addKeyValue("name", self)
            .addKeyValue("count", suppressed)
            .log("{}: {} further warnings about connections were suppressed", self, suppressed);
        suppressed = 0;
      }
    }
  }
}
