package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigSnapshot;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.InvalidConfigException;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A configuration that watches its key in the backend. Each new version that is valid becomes the
 * current one. An invalid version is rejected, and the last valid version stays in effect.
 */
final class WatchedConfig implements ConfigStore {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedConfig.class);
  private static final ConfigSnapshot EMPTY = new ConfigSnapshot(0, Map.of());

  /** The pause after a conflicting update is the backoff after a failure, divided by this. */
  private static final int CONFLICT_BACKOFF_DIVISOR = 10;

  private final Scope scope;
  private final ConfigVersions versions;
  private final Broadcast<ConfigSnapshot> applied;
  private final Broadcast<InvalidConfigException> rejections;
  private final Follower<Optional<Versioned>> follower;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Held while an entry is applied, because both the watch and {@link #update} deliver entries. */
  private final ReentrantLock applyLock = new ReentrantLock();

  /** The last entry that was applied or rejected. Written under {@link #applyLock}. */
  private volatile @Nullable Versioned seen;

  private WatchedConfig(Scope scope, ConfigVersions versions) {
    this.scope = scope;
    this.versions = versions;
    this.applied = new Broadcast<>(scope.workers());
    this.rejections = new Broadcast<>(scope.workers());
    this.follower =
        new Follower<>(scope, "the watch of " + versions.key(), versions::watch, this::received);
  }

  static WatchedConfig open(Scope scope, Store store, String name, ConfigOptions options) {
    WatchedConfig config =
        new WatchedConfig(scope, new ConfigVersions(scope, store, name, options));
    scope.add(config, config::close);
    try {
      config.awaitValues();
      return config;
    } catch (RuntimeException e) {
      config.close();
      throw e;
    }
  }

  private void awaitValues() {
    Duration timeout = scope.options().timeout();
    long begin = System.nanoTime();
    follower.awaitAttempt(timeout);
    if (follower.awaitState(Duration.ZERO)) {
      return;
    } else if (follower.failure() instanceof IllegalStateException permanent) {
      throw new IllegalStateException(permanent.getMessage(), permanent);
    } else if (follower.failure() instanceof InvalidConfigException invalid) {
      throw new InvalidConfigException(
          "there is no valid version to start from: " + invalid.getMessage(), invalid);
    } else if (!follower.awaitState(timeout.minusNanos(System.nanoTime() - begin))) {
      throw new BackendUnavailableException(
          scope
              + " cannot read "
              + versions.key()
              + ": "
              + Objects.toString(follower.failure(), "no response"),
          follower.failure());
    }
  }

  private void received(Optional<Versioned> state, boolean isAfterGap) {
    applyLock.lock();
    try {
      // Either an update has overtaken the watch, or the backend has lost data.
      boolean isOlder = state.map(Versioned::revision).orElse(0L) < seenRevision();
      apply(isOlder ? versions.read() : state.orElse(null));
    } finally {
      applyLock.unlock();
    }
  }

  private long seenRevision() {
    Versioned entry = seen;
    return entry == null ? 0 : entry.revision();
  }

  private void apply(@Nullable Versioned entry) {
    if (entry == null) {
      applyAbsence();
    } else if (seen == null
        || seen.revision() != entry.revision()
        || !Arrays.equals(seen.value(), entry.value())) {
      applyNew(entry);
    }
    seen = entry;
  }

  private void applyAbsence() {

    if (current().version() == 0) {
      applied.publish(EMPTY);
    } else if (seen != null) {
      reject(
          new InvalidConfigException(
              versions.key() + " is missing; the next update stores it again", null));
    }
  }

  private void applyNew(Versioned entry) {
    InvalidConfigException violation;
    try {
      ConfigSnapshot snapshot = versions.decode(entry);
      violation = versions.violation(snapshot);
      if (violation == null) {
        LOG.info(
            "{}: version {} of {} has the keys {}",
            scope,
            snapshot.version(),
            versions.key(),
            snapshot.values().keySet());
        applied.publish(snapshot);
        rejections.publish(null);

        return;
      }
    } catch (InvalidConfigException e) {
      violation = e;
    }

    if (applied.latest() == null) {
      throw violation;
    }
    reject(violation);
  }

  private void reject(InvalidConfigException violation) {
    LOG.warn(
        "{}: version {} stays, because {}", scope, current().version(), violation.getMessage());
    scope.configsRejected.increment();
    rejections.publish(violation);
  }

  @Override
  public ConfigSnapshot current() {
    return Objects.requireNonNullElse(applied.latest(), EMPTY);
  }

  @Override
  public ConfigSnapshot update(UnaryOperator<ConfigSnapshot> change) {
    long begin = System.nanoTime();
    for (int conflicts = 0; ; conflicts++) {
      requireOpen();
      long seenBefore = seenRevision();
      Versioned result = tryUpdate(change);
      if (result != null) {
        adopt(result, seenBefore);
        return versions.decode(result);
      } else if (System.nanoTime() - begin > scope.options().timeout().toNanos()) {
        throw new BackendUnavailableException(
            versions.key()
                + " has changed concurrently in each of "
                + (conflicts + 1)
                + " attempts",
            null);
      }
      Waits.sleep(Workers.backoffNanos(conflicts) / CONFLICT_BACKOFF_DIVISOR);
    }
  }

  /** Applies a change and returns the stored entry, or null if another writer came first. */
  private @Nullable Versioned tryUpdate(UnaryOperator<ConfigSnapshot> change) {
    Versioned entry = versions.read();
    // A document that this release cannot read is not replaced, because its values would be lost.
    ConfigSnapshot stored = entry == null ? current() : versions.decode(entry);
    ConfigSnapshot next =
        Objects.requireNonNull(change.apply(stored), "the change has returned null");
    InvalidConfigException violation = versions.violation(next);
    if (violation != null) {
      throw violation;
    }
    return entry != null && stored.values().equals(next.values())
        ? entry
        : versions.replace(entry, next);
  }

  /**
   * Applies the entry that an update has returned, unless a newer entry has arrived meanwhile.
   *
   * @param seenBefore the revision that had been seen when the update began
   */
  private void adopt(Versioned entry, long seenBefore) {
    applyLock.lock();
    try {
      // A higher revision normally means a newer entry. But a backend that has lost data may issue
      // low revisions again. So if nothing has arrived since the update began, its entry is applied
      // whatever its revision is.
      if (entry.revision() > seenRevision() || seenRevision() == seenBefore) {
        apply(entry);
      }
    } finally {
      applyLock.unlock();
    }
  }

  @Override
  public Subscription subscribe(Consumer<? super ConfigSnapshot> listener) {
    requireOpen();
    return applied.subscribe(listener)::run;
  }

  @Override
  public Subscription onRejected(Consumer<? super InvalidConfigException> listener) {
    requireOpen();
    return rejections.subscribe(listener)::run;
  }

  private void requireOpen() {
    if (isClosed.get()) {
      throw new IllegalStateException("the configuration " + versions.key() + " is closed");
    }
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      applied.close();
      rejections.close();

      follower.close();

      scope.remove(this);
    }
  }

  @Override
  public String toString() {
    InvalidConfigException rejection = rejections.latest();
    return versions.key()
        + " has version "
        + current().version()
        + (rejection == null ? "" : ", because " + rejection.getMessage());
  }
}
