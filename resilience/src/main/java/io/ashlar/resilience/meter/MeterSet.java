package io.ashlar.resilience.meter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The meters of one object in one registry. Thread-safe. */
public final class MeterSet {
  private static final Logger LOG = LoggerFactory.getLogger(MeterSet.class);

  private final MeterRegistry registry;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Set<Meter> own = Collections.newSetFromMap(new IdentityHashMap<>());

  @GuardedBy("lock")
  private boolean isRemoved;

  @GuardedBy("lock")
  private boolean hasWarned;

  public MeterSet(MeterRegistry registry) {
    this.registry = registry;
  }

  /**
   * Registers a meter in place of its predecessor, which Micrometer would otherwise keep. Returns
   * null if the meters were already removed.
   */
  public <M extends Meter> @Nullable M add(
      String name, Tags tags, Function<MeterRegistry, M> registration) {
    lock.lock();
    try {
      if (isRemoved) {
        return null;
      }
      Meter predecessor =
          registry.removeByPreFilterId(new Meter.Id(name, tags, null, null, Meter.Type.OTHER));
      if (predecessor != null && !hasWarned) {
        hasWarned = true;
        LOG.warn(
            "{} replaces the meter of an object that is still open; to measure both,"
                + " give each a name of its own",
            predecessor.getId());
      }
      M meter = registration.apply(registry);
      own.add(meter);
      return meter;
    } finally {
      lock.unlock();
    }
  }

  /** Removes the meters, except those that a successor has replaced. */
  @SuppressWarnings("GuardedBy") // the stream runs before the lock is released
  public void remove() {
    lock.lock();
    try {
      registry.getMeters().stream().filter(own::contains).forEach(registry::remove);
      own.clear();
      isRemoved = true;
    } finally {
      lock.unlock();
    }
  }

  /** Removes one meter, unless a successor has replaced it. */
  @SuppressWarnings("GuardedBy") // the stream runs before the lock is released
  public void remove(Meter meter) {
    lock.lock();
    try {
      registry.getMeters().stream()
          .filter(own::contains)
          .filter(meter::equals)
          .forEach(registry::remove);
      own.remove(meter);
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether a successor has replaced any of the meters. */
  @SuppressWarnings("GuardedBy") // the stream runs before the lock is released
  public boolean isReplaced() {
    lock.lock();
    try {
      Set<Meter> sameIds = Set.copyOf(own);
      return registry.getMeters().stream()
          .filter(sameIds::contains)
          .anyMatch(meter -> !own.contains(meter));
    } finally {
      lock.unlock();
    }
  }
}
