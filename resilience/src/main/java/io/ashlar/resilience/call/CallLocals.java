package io.ashlar.resilience.call;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The thread-locals of other modules that belong to a call, such as rpc's metadata. Like the
 * deadline, their values follow the call when a guard moves it to another thread. Thread-safe.
 */
public final class CallLocals {
  private static final @Nullable Object[] NO_VALUES = {};

  /** Replaced with a longer copy under the class's lock, so an index never changes. */
  private static volatile ThreadLocal<?>[] registered = {};

  private CallLocals() {}

  /** Returns a new thread-local that follows calls. It is kept indefinitely, so make it static. */
  @SuppressWarnings("ThreadLocalUsage") // Its caller keeps it in a static field.
  public static synchronized <T> ThreadLocal<@Nullable T> create() {
    ThreadLocal<@Nullable T> local = new ThreadLocal<>();
    ThreadLocal<?>[] all = Arrays.copyOf(registered, registered.length + 1);
    all[all.length - 1] = local;
    registered = all;
    return local;
  }

  /** Returns the values of the current thread. Allocates nothing if it has none. */
  static @Nullable Object[] capture() {
    ThreadLocal<?>[] all = registered;
    @Nullable Object[] values = NO_VALUES;
    for (int i = 0; i < all.length; i++) {
      Object value = all[i].get();
      if (value != null) {
        values = values.length > 0 ? values : new Object[all.length];
        values[i] = value;
      }
    }
    return values;
  }

  /** Gives the current thread exactly the values that {@link #capture} has returned. */
  @SuppressWarnings("unchecked") // each value comes from the thread-local with the same index
  static void install(@Nullable Object[] values) {
    ThreadLocal<?>[] all = registered;
    for (int i = 0; i < all.length; i++) {
      ((ThreadLocal<@Nullable Object>) all[i]).set(i < values.length ? values[i] : null);
    }
  }
}
