package io.ashlar.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The meters of one object in one registry. Thread-safe. */
final class MeterSet {
  private static final Logger LOG = LoggerFactory.getLogger(MeterSet.class);

  private final MeterRegistry registry;

  @GuardedBy("this")
  private boolean hasWarned;

  MeterSet(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Registers a meter in place of its predecessor, which Micrometer would otherwise keep. */
  synchronized void add(String name, Tags tags, Runnable registration) {
    Meter predecessor =
        registry.removeByPreFilterId(new Meter.Id(name, tags, null, null, Meter.Type.OTHER));
    if (predecessor != null && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "{} replaces the meter of another cache; to measure both,"
              + " give each a name of its own",
          predecessor.getId());
    }
    registration.run();
  }
}
