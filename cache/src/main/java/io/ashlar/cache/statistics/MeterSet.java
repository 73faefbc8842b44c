package io.ashlar.cache.statistics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Supplier;

/** The meters of one object in one registry. Thread-safe. */
public final class MeterSet {
  private final MeterRegistry registry;
  private final Set<Meter> own = Collections.newSetFromMap(new IdentityHashMap<>());

  public MeterSet(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Registers a meter in place of its predecessor, which Micrometer would otherwise keep. */
  public synchronized void add(String name, Tags tags, Supplier<Meter> registration) {
    registry.removeByPreFilterId(new Meter.Id(name, tags, null, null, Meter.Type.OTHER));
    own.add(registration.get());
  }

  /** Removes the meters, except those that a successor has replaced. */
  public synchronized void remove() {
    registry.getMeters().stream().filter(own::contains).forEach(registry::remove);
    own.clear();
  }
}
