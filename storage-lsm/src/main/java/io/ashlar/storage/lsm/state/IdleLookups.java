package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.cache.ObjectPool;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link Lookup} objects of a read state between calls. They remain registered as
 * readers of the state, so a call need not enter or leave it. This saves two atomic writes, which
 * matters for a lookup that the filters resolve. RocksDB caches its "super version" per thread for
 * the same reason.
 *
 * <p><b>Idle lookups do not keep an outdated state alive.</b> A thread that retires a state first
 * marks it as retired, and then makes its idle lookups leave. A thread that returns a lookup first
 * stores it, and then checks whether the state is retired. At least one of the two therefore sees
 * what the other has done.
 */
public final class IdleLookups {
  private final ObjectPool<Lookup> lookups = new ObjectPool<>();

  /** Returns an idle lookup for exclusive use by the caller, or null if there is none. */
  public @Nullable Lookup take() {
    return lookups.take();
  }

  /** Returns a lookup, which the caller must not use again. */
  public void give(Lookup lookup) {
    ReadState state = lookup.state;
    if (!lookups.give(lookup)) {
      lookup.leave();
    }
    if (state.isRetired()) {
      leave();
    }
  }

  /** Makes all idle lookups leave the state. */
  public void leave() {
    lookups.takeAll(Lookup::leave);
  }
}
