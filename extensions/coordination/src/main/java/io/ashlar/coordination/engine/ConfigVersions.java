package io.ashlar.coordination.engine;

import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigSnapshot;
import io.ashlar.coordination.InvalidConfigException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The versions of one configuration in a {@link Store}. Thread-safe.
 *
 * <p>All values are stored as one document under a single key, so a change to several values is
 * atomic on any backend. The key's revision is the version.
 */
final class ConfigVersions {
  /** In Base64, this stays well below the 512 KiB of a transaction in Consul. */
  private static final int MAX_BYTES = 100 << 10;

  private final Store store;
  private final String name;
  private final String key;
  private final ConfigOptions options;

  ConfigVersions(Scope scope, Store store, String name, ConfigOptions options) {
    this.store = store;
    this.name = name;
    this.key = scope.key("config", name, "current");
    this.options = options;
  }

  String key() {
    return key;
  }

  Feed<Optional<Versioned>> watch() {
    return store.watch(key);
  }

  @Nullable Versioned read() {
    return store.get(key);
  }

  ConfigSnapshot decode(Versioned entry) {
    if (entry.value().length > MAX_BYTES) {
      throw new InvalidConfigException(
          entry.key() + " has " + entry.value().length + " bytes, the maximum is " + MAX_BYTES,
          null);
    }
    try {
      return new ConfigSnapshot(entry.revision(), TextFormat.decode(entry.value()));
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigException(
          entry.key() + " is no properties file: " + e.getMessage(), e);
    }
  }

  /** Returns the reason why a version is invalid, or null. */
  @Nullable InvalidConfigException violation(ConfigSnapshot snapshot) {
    try {
      options.validator().accept(snapshot);
      return null;
    } catch (Throwable e) {
      String reason = e instanceof InvalidConfigException ? e.getMessage() : e.toString();
      return new InvalidConfigException(
          "the configuration " + name + " rejects a version: " + reason, e);
    }
  }

  /** Stores a valid version, and returns its entry; null if the old one is no longer current. */
  @Nullable Versioned replace(@Nullable Versioned old, ConfigSnapshot next) {
    byte[] value = TextFormat.encode(next.values());
    if (value.length > MAX_BYTES) {
      throw new InvalidConfigException(
          "the configuration "
              + name
              + " would have "
              + value.length
              + " bytes, the maximum is "
              + MAX_BYTES,
          null);
    }
    long revision = old == null ? 0 : old.revision();
    long stored = store.commit(key, revision, value);
    return stored == 0 ? null : new Versioned(key, value, stored);
  }
}
