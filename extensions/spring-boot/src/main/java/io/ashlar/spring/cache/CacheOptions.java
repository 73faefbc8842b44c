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

/** The settings of one cache: each has the cache's own value, or else the default value. */
record CacheOptions(String name, CacheProperties properties) {
  static final Section ROOT = new Section("ashlar.cache");
  private static final long DEFAULT_MAXIMUM_SIZE = 10_000;

  /**
   * Returns the cache's own settings. Spring Boot's binding drops punctuation from names, and
   * lowercases names that come from environment variables, so the cache {@code app:users} must find
   * the settings of {@code appusers}.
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

  /** Returns the name in lowercase, with only its letters and digits. */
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

  /** Returns whether this cache or the defaults have a value for a setting. */
  boolean isSet(Function<Settings, @Nullable Object> setting) {
    return get(settings -> setting.apply(settings) == null ? null : true, false);
  }

  Section section() {
    return ROOT.child("caches").child(name);
  }

  /** Returns a builder for the in-process cache, with the name and the maximum size set. */
  CacheBuilder<Object, Object> builder() {
    CacheBuilder<Object, Object> builder = io.ashlar.cache.Cache.builder().name(name);
    if (isSet(Settings::maximumSize)) {
      apply("maximum-size", Settings::maximumSize, builder::maximumSize);
    } else {
      builder.maximumSize(DEFAULT_MAXIMUM_SIZE);
    }
    return builder;
  }
}
