package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigSnapshot;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.InvalidConfigException;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A configuration that follows its versions, and applies those that are valid. */
final class WatchedConfig implements ConfigStore {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedConfig.class);
  private static final ConfigSnapshot EMPTY = new ConfigSnapshot(0, Map.of());
  private static final Duration WAIT_WITH_COPY = Duration.ofSeconds(2);

  private final Scope scope;
  private final ConfigVersions versions;
  private final Optional<LocalCopy> copy;
  private final Broadcast<ConfigSnapshot> applied;
  private final Broadcast<InvalidConfigException> rejections;
  private final Follower<Optional<Versioned>> follower;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** Orders the versions from the watch and from updates. */
  private final ReentrantLock order = new ReentrantLock();

  /** The last entry that was applied or rejected. Written under {@link #order}. */
  private volatile @Nullable Versioned seen;

  /** The applied entry, until the history is known to have it. */
  private final AtomicReference<@Nullable Versioned> unsaved = new AtomicReference<>();

  private WatchedConfig(Scope scope, ConfigVersions versions, ConfigOptions options) {
    this.scope = scope;
    this.versions = versions;
    this.applied = new Broadcast<>(scope.workers());
    this.rejections = new Broadcast<>(scope.workers());
    this.copy = options.localCopy().map(file -> new LocalCopy(scope, file, versions.key()));
    copy.map(LocalCopy::load).filter(this::isValid).ifPresent(applied::publish);
    this.follower =
        new Follower<>(scope, "the watch of " + versions.key(), versions::watch, this::received);
  }

  static WatchedConfig open(Scope scope, Store store, String name, ConfigOptions options) {
    WatchedConfig config =
        new WatchedConfig(scope, new ConfigVersions(scope, store, name, options), options);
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
    follower.awaitAttempt(applied.latest() == null ? timeout : WAIT_WITH_COPY);
    if (follower.awaitState(Duration.ZERO)) {
      return;
    } else if (applied.latest() != null) {
      LOG.atWarn()
          .addKeyValue("name", scope)
          .addKeyValue("key", versions.key())
          .log("{}: {} starts with its last known values", scope, versions.key());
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
              + ", and there is no local copy: "
              + Objects.toString(follower.failure(), "no response"),
          follower.failure());
    }
  }

  private boolean isValid(ConfigSnapshot snapshot) {
    return versions.violation(snapshot) == null;
  }

  private void received(Optional<Versioned> state, boolean isAfterGap) {
    order.lock();
    try {
      // Either an update has overtaken the watch, or the backend has lost data.
      boolean isOlder = state.map(Versioned::revision).orElse(0L) < seenRevision();
      apply(isOlder ? versions.read() : state.orElse(null));
    } finally {
      order.unlock();
    }
    copy.ifPresent(file -> file.save(this::current));
    saveEdit();
  }

  private long seenRevision() {
    return revisionOf(seen);
  }

  private static long revisionOf(@Nullable Versioned entry) {
    return entry == null ? 0 : entry.revision();
  }

  private void apply(@Nullable Versioned entry) {
    if (entry == null) {
      applyAbsence();
    } else if (seen == null
        || seen.revision() != entry.revision()
        || !Arrays.equals(seen.value(), entry.value())) {
      applyNew(entry);
    } else if (rejections.latest() != null) {
      applyLastValid(entry.revision());
    }
    seen = entry;
  }

  private void applyAbsence() {
    applyLastValid(0);
    if (current().version() == 0) {
      applied.publish(EMPTY);
    } else if (seen != null || rejections.latest() == null) {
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
        LOG.atInfo()
            .addKeyValue("name", scope)
            .addKeyValue("version", snapshot.version())
            .addKeyValue("key", versions.key())
            .log(
                "{}: version {} of {} has the keys {}",
                scope,
                snapshot.version(),
                versions.key(),
                snapshot.values().keySet());
        applied.publish(snapshot);
        rejections.publish(null);
        unsaved.set(entry);
        return;
      }
    } catch (InvalidConfigException e) {
      violation = e;
    }
    applyLastValid(entry.revision());
    if (applied.latest() == null) {
      throw violation;
    }
    reject(violation);
  }

  /**
   * Takes the last valid version from the store, so that processes agree whenever they have
   * started. The history can change without an event of the watch, so this is repeated on each poll
   * while the stored version is missing or invalid.
   *
   * @param unusableRevision the revision of the invalid entry, or 0 if the key is missing
   */
  private void applyLastValid(long unusableRevision) {
    saveEdit();
    List<ConfigSnapshot> history = versions.history();
    long version = current().version();
    // After an import, only the position in the history tells which version is newer.
    boolean isInHistory = history.stream().anyMatch(saved -> saved.version() == version);
    history.stream()
        .filter(this::isValid)
        .findFirst()
        .filter(saved -> isInHistory ? saved.version() != version : saved.version() > version)
        // If the key has changed meanwhile, the watch delivers the versions in their order.
        .filter(
            saved -> applied.latest() == null || revisionOf(versions.read()) == unusableRevision)
        .ifPresent(applied::publish);
    if (applied.latest() == null) {
      // Starting with the defaults would hide the settings.
      InvalidConfigException violation =
          versions.newestCopy().map(versions::violation).orElse(null);
      if (violation != null) {
        throw violation;
      }
    }
  }

  /** An outage ends the follower's round, and its next round tries again. */
  private void saveEdit() {
    Versioned entry = unsaved.get();
    if (entry == null) {
      return;
    }
    try {
      versions.saveEdit(entry);
    } catch (IllegalStateException accessDenied) {
      LOG.atWarn()
          .addKeyValue("name", scope)
          .addKeyValue("version", entry.revision())
          .log(
              "{}: version {} may be missing from the history: {}",
              scope,
              entry.revision(),
              accessDenied.getMessage());
    }
    unsaved.compareAndSet(entry, null);
  }

  /** Without the current document, the history is newer than this process's memory. */
  private ConfigSnapshot lastStored() {
    saveEdit();
    return versions.newestCopy().orElseGet(this::current);
  }

  private void reject(InvalidConfigException violation) {
    LOG.atWarn()
        .addKeyValue("name", scope)
        .addKeyValue("version", current().version())
        .log(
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
    // A document that this release cannot read is not replaced, because its values would be lost.
    return store(entry -> change.apply(entry.map(versions::decode).orElseGet(this::lastStored)));
  }

  @Override
  public ConfigSnapshot rollback(long version) {
    List<ConfigSnapshot> history = history();
    ConfigSnapshot earlier =
        history.stream()
            .filter(each -> each.version() == version)
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "version="
                        + version
                        + ", must be one of "
                        + history.stream().map(ConfigSnapshot::version).toList()));
    return store(entry -> {
      entry
          .filter(stored -> TextFormat.isNewer(stored.value()))
          .ifPresent(versions::decode); // throws
      return earlier;
    });
  }

  private ConfigSnapshot store(Function<Optional<Versioned>, ConfigSnapshot> change) {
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
      Waits.sleep(Workers.backoffNanos(conflicts) / 10);
    }
  }

  private @Nullable Versioned tryUpdate(Function<Optional<Versioned>, ConfigSnapshot> change) {
    Versioned entry = versions.read();
    Optional<ConfigSnapshot> stored = Optional.ofNullable(entry).flatMap(versions::tryDecode);
    ConfigSnapshot next =
        Objects.requireNonNull(
            change.apply(Optional.ofNullable(entry)), "the change has returned null");
    InvalidConfigException violation = versions.violation(next);
    if (violation != null) {
      throw violation;
    }
    return stored.isPresent() && stored.get().values().equals(next.values())
        ? entry
        : versions.replace(entry, next);
  }

  private void adopt(Versioned entry, long seenBefore) {
    order.lock();
    try {
      // An update is newer than anything seen before it, even if the backend has lost its
      // revisions.
      if (entry.revision() > seenRevision() || seenRevision() == seenBefore) {
        apply(entry);
      }
    } finally {
      order.unlock();
    }
  }

  @Override
  public List<ConfigSnapshot> history() {
    requireOpen();
    return versions.history();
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
      copy.ifPresent(LocalCopy::close);
      follower.close();
      if (applied.latest() != null) {
        copy.ifPresent(file -> scope.cleanUp(() -> file.save(this::current)));
      }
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
