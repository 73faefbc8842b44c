package io.ashlar.spring.guard;

import io.ashlar.resilience.Guard;
import io.ashlar.resilience.ResilienceException;
import java.util.function.Supplier;

/**
 * Keeps the result of a call that returns after its time limit. The caller has waited for it
 * anyway, and its effects have happened, so it is neither discarded nor produced again. Confined to
 * the caller's thread.
 */
@SuppressWarnings("NullAway") // calls may return null
final class KeptResult<T> {
  private boolean isPresent;
  private boolean isLate;
  private T value;

  private KeptResult() {}

  T value() {
    return value;
  }

  boolean isLate() {
    return isLate;
  }

  static <T> KeptResult<T> of(Guard guard, Supplier<T> call) {
    KeptResult<T> kept = new KeptResult<>();
    try {
      guard.run(() -> {
        if (!kept.isPresent) {
          kept.value = call.get();
          kept.isPresent = true;
        }
      });
    } catch (ResilienceException guardFailure) {
      if (!kept.isPresent) {
        throw guardFailure;
      }
      kept.isLate = true;
    }
    return kept;
  }
}
