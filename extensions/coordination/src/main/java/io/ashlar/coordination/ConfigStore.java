package io.ashlar.coordination;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A named set of settings that processes share and change at run time. Thread-safe.
 *
 * <p>Each change creates a new version of the whole set, so readers never see a partial change. A
 * version that fails validation is not applied: the previous one stays, and the rejection is
 * reported. The last valid version also stays while the backend is unreachable or has lost its
 * data.
 */
public interface ConfigStore extends AutoCloseable {
  /** {@return the latest valid version that this process knows} Never blocks. */
  ConfigSnapshot current();

  /**
   * {@return a value of the current version} Use {@link #current} to read several consistently.
   *
   * @param key the key
   * @param <T> the type of its value
   */
  default <T> T get(ConfigKey<T> key) {
    return current().get(key);
  }

  /**
   * Changes any number of keys atomically. Afterwards, {@link #current} includes the change.
   *
   * @param change computes the new version from the stored one, or from {@link #current} if none is
   *     stored. It is called again after a concurrent change, so it must have no side effects
   * @return the new version, or the stored one if nothing has changed
   * @throws InvalidConfigException if the result fails validation or exceeds 100 KiB, or if the
   *     stored version is not a valid properties file
   * @throws BackendUnavailableException if nothing was changed
   * @throws UnknownUpdateOutcomeException if the change may have been stored
   */
  ConfigSnapshot update(UnaryOperator<ConfigSnapshot> change);

  /**
   * Calls a listener with the current version now, and then after changes. It may skip versions,
   * but always reaches the latest, even after a lost connection.
   *
   * @param listener is never called concurrently. If it blocks, only its own calls are delayed. An
   *     exception from the first call ends the subscription and is thrown; later ones are logged
   * @return the subscription; close it to stop the calls
   */
  Subscription subscribe(Consumer<? super ConfigSnapshot> listener);

  /**
   * Calls a listener whenever a stored version is rejected. If the currently stored version was
   * rejected, the listener is also called immediately. Rejections are also logged and counted.
   *
   * @param listener as for {@link #subscribe}
   * @return the subscription; close it to stop the calls
   */
  Subscription onRejected(Consumer<? super InvalidConfigException> listener);

  /** Stops following the backend. The last version stays readable. Idempotent. */
  @Override
  void close();

  /** A listener's subscription. */
  @FunctionalInterface
  interface Subscription extends AutoCloseable {
    /** Ends the subscription. Idempotent. */
    @Override
    void close();
  }
}
