package io.ashlar.spring.cache;

import io.ashlar.cache.CacheBuilder;
import io.ashlar.spring.cache.CacheProperties.Settings;
import io.ashlar.spring.config.Section;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The settings of one cache: its own ones, or else the defaults. */
record CacheOptions(String name, CacheProperties properties) {
  static final Section ROOT = new Section("ashlar.cache");
  private static final long DEFAULT_SIZE = 10_000;

  /**
   * Returns the cache's own settings. Boot's binding drops characters from names and lowercases
   * those of the environment, so {@code app:users} must find the settings of {@code appusers}.
   */
  @Nullable Settings own() {
    Settings exact = properties.caches().get(name);
    return exact != null
        ? exact
        : properties.caches().entrySet().stream()
            .filter(entry -> relaxed(entry.getKey()).equals(relaxed(name)))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(null);
  }

  static String relaxed(String name) {
    return name.replaceAll("[^\\p{L}\\p{N}]", "").toLowerCase(Locale.ROOT);
  }

  /** Passes a setting to a builder, unless it is not set. */
  <T> void apply(String property, Function<Settings, @Nullable T> setting, Consumer<T> option) {
    Settings own = own();
    T value = own == null ? null : setting.apply(own);
    if (value != null) {
      section().set(property, value, option);
    } else {
      ROOT.child("defaults").set(property, setting.apply(properties.defaults()), option);
    }
  }

  <T> T get(Function<Settings, @Nullable T> setting, T otherwise) {
    T value = setting.apply(Objects.requireNonNullElse(own(), properties.defaults()));
    return value != null
        ? value
        : Objects.requireNonNullElse(setting.apply(properties.defaults()), otherwise);
  }

  Section section() {
    return ROOT.child("caches").child(name);
  }

  /** Returns a builder of the level in this process, with its name and its bound. */
  CacheBuilder<Object, Object> builder() {
    CacheBuilder<Object, Object> builder = io.ashlar.cache.Cache.builder().name(name);
    if (get(settings -> settings.maximumSize() == null ? null : true, false)) {
      apply("maximum-size", Settings::maximumSize, builder::maximumSize);
    } else {
      builder.maximumSize(DEFAULT_SIZE);
    }
    return builder;
  }
}
