package io.ashlar.storage.lsm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The meters of one object in one registry. Thread-safe. */
final class MeterSet {
  private static final Logger LOG = LoggerFactory.getLogger(MeterSet.class);

  private final MeterRegistry registry;

  @GuardedBy("this")
  private final Set<Meter> registered = Collections.newSetFromMap(new IdentityHashMap<>());

  @GuardedBy("this")
  private boolean hasWarned;

  MeterSet(MeterRegistry registry) {
    this.registry = registry;
  }

  /**
   * Registers a meter, and first removes any meter with the same name and tags. Micrometer would
   * otherwise keep the old meter and ignore the new one.
   */
  synchronized void add(String name, Tags tags, Supplier<Meter> registration) {
    Meter predecessor =
        registry.removeByPreFilterId(new Meter.Id(name, tags, null, null, Meter.Type.OTHER));
    if (predecessor != null && !hasWarned) {
      hasWarned = true;
      LOG.warn(
          "{} replaces the meter of an object that is still open; to measure both,"
              + " give each a name of its own",
          predecessor.getId());
    }
    registered.add(registration.get());
  }

  /** Removes the meters, except those that another object has since replaced with its own. */
  synchronized void remove() {
    for (Meter meter : registry.getMeters()) {
      if (registered.contains(meter)) {
        registry.remove(meter);
      }
    }
    registered.clear();
  }
}
