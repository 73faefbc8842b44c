package io.ashlar.coordination.engine;

import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigSnapshot;
import io.ashlar.coordination.InvalidConfigException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The versions of one configuration in a {@link Store}. Thread-safe.
 *
 * <p>The key {@code current} has all values as one document, so a change of several is atomic on
 * any backend. The transaction that writes it also writes a copy below {@code history/}. Both get
 * the same revision, which is the version. A document that was edited by hand has no such copy, so
 * the first process that applies or replaces it saves it under its version.
 */
final class ConfigVersions {
  /** Three copies in Base64 stay below the 512 KiB of a transaction in Consul. */
  private static final int MAX_BYTES = 100 << 10;

  /** Consul permits 64 operations in a transaction. */
  private static final int MAX_DELETES = 32;

  /** The suffix of a copy that was written together with its version, after the numbered one. */
  private static final String NEXT = "-next";

  private static final Pattern COPY = Pattern.compile("(\\d{19})(" + NEXT + ")?");

  private final Store store;
  private final String name;
  private final String key;
  private final String historyPrefix;
  private final ConfigOptions options;

  ConfigVersions(Scope scope, Store store, String name, ConfigOptions options) {
    this.store = store;
    this.name = name;
    this.key = scope.key("config", name, "current");
    this.historyPrefix = scope.key("config", name, "history/");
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

  Optional<ConfigSnapshot> tryDecode(Versioned entry) {
    try {
      return Optional.of(decode(entry));
    } catch (InvalidConfigException e) {
      return Optional.empty();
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

  List<ConfigSnapshot> history() {
    return store.list(historyPrefix).stream()
        .filter(copy -> isCopy(copy.key()))
        .map(copy -> new Versioned(copy.key(), copy.value(), versionOf(copy)))
        .sorted(Comparator.comparing(Versioned::key).reversed())
        .flatMap(copy -> tryDecode(copy).stream())
        .toList();
  }

  /** Returns the newest copy. Unlike {@link #history}, this throws if it is unreadable. */
  Optional<ConfigSnapshot> newestCopy() {
    return copyKeys().stream()
        .findFirst()
        .map(store::get)
        .map(copy -> decode(new Versioned(copy.key(), copy.value(), versionOf(copy))));
  }

  private boolean isCopy(String copyKey) {
    return COPY.matcher(copyKey.substring(historyPrefix.length())).matches();
  }

  private long number(String copyKey) {
    return Long.parseLong(copyKey.substring(historyPrefix.length()).replace(NEXT, ""));
  }

  /** The keys sort by age, even after a deletion or an import, which assigns new revisions. */
  private String nextCopyKey(long revision, List<String> copies) {
    long number = Math.max(revision, copies.isEmpty() ? 0 : number(copies.get(0)) + 1);
    return historyPrefix + String.format(Locale.ROOT, "%019d", number);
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
    List<String> copies = copyKeys();
    Map<String, byte[]> puts = new HashMap<>();
    puts.put(nextCopyKey(revision, copies) + NEXT, value);
    if (old != null && options.maxHistory() > 1 && isUnsavedEdit(old, copies)) {
      puts.put(nextCopyKey(revision, copies), old.value());
    }
    List<String> expired =
        copies.stream().skip((long) options.maxHistory() - puts.size()).limit(MAX_DELETES).toList();
    long stored = store.commit(key, revision, value, puts, expired);
    return stored == 0 ? null : new Versioned(key, value, stored);
  }

  /** Returns the keys of the history, newest first. */
  private List<String> copyKeys() {
    return store.keys(historyPrefix).stream()
        .filter(this::isCopy)
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  /** Adds a version to the history if it was edited by hand, and no other process has done so. */
  void saveEdit(Versioned entry) {
    List<String> copies = copyKeys();
    if (isUnsavedEdit(entry, copies)) {
      List<String> expired =
          copies.stream().skip(options.maxHistory() - 1L).limit(MAX_DELETES).toList();
      long unused =
          store.commit(nextCopyKey(entry.revision(), copies), 0, entry.value(), Map.of(), expired);
    }
  }

  private long versionOf(Versioned copy) {
    return copy.key().endsWith(NEXT) ? copy.revision() : number(copy.key());
  }

  private boolean isUnsavedEdit(Versioned old, List<String> copies) {
    Versioned newest = copies.isEmpty() ? null : store.get(copies.get(0));
    return (newest == null || (!Arrays.equals(newest.value(), old.value()) && isAfter(old, newest)))
        && tryDecode(old).isPresent();
  }

  /** An import assigns revisions in any order, but no copy is newer than the current entry. */
  private boolean isAfter(Versioned entry, Versioned copy) {
    if (Math.min(versionOf(copy), copy.revision()) < entry.revision()) {
      return true;
    }
    Versioned current = read();
    return current != null && current.revision() == entry.revision();
  }
}
