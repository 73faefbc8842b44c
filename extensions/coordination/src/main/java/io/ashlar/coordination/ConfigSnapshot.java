package io.ashlar.coordination;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * One version of a configuration. Immutable.
 *
 * @param version the backend's revision, or 0 before the first change. Versions are not
 *     consecutive, but increase unless the backend loses data
 * @param values the unparsed values by key name; the snapshot keeps a sorted copy
 */
public record ConfigSnapshot(long version, Map<String, String> values) {
  /**
   * Checks the components.
   *
   * @param version the backend's revision
   * @param values the unparsed values by key name
   * @throws IllegalArgumentException if the name of a key is invalid
   */
  public ConfigSnapshot {
    values = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(values)));
    values.keySet().forEach(ConfigKey::requireName);
  }

  /**
   * {@return the value of a key, or its default if it is absent}
   *
   * @param key the key
   * @param <T> the type of its value
   * @throws InvalidConfigException if the value is invalid. This cannot happen in the current
   *     version for a key that the {@link ConfigOptions} validate
   */
  public <T> T get(ConfigKey<T> key) {
    return key.read(values.get(key.name()));
  }

  /**
   * {@return a copy in which a key has the given value}
   *
   * @param key the key
   * @param value its new value
   * @param <T> the type of the value
   * @throws InvalidConfigException if the value is invalid
   */
  public <T> ConfigSnapshot with(ConfigKey<T> key, T value) {
    return with(key.name(), key.write(value));
  }

  /**
   * {@return a copy in which a key has the given unparsed value}
   *
   * @param name the name of the key
   * @param value its new value
   */
  public ConfigSnapshot with(String name, String value) {
    Map<String, String> changed = new HashMap<>(values);
    changed.put(name, value);
    return new ConfigSnapshot(version, changed);
  }

  /**
   * {@return a copy without a key}
   *
   * @param name the name of the key
   */
  public ConfigSnapshot without(String name) {
    Map<String, String> changed = new HashMap<>(values);
    changed.remove(name);
    return new ConfigSnapshot(version, changed);
  }

  /** Omits the values, which may be secrets. */
  @Override
  public String toString() {
    return "ConfigSnapshot[version " + version + ", " + values.keySet() + "]";
  }
}
