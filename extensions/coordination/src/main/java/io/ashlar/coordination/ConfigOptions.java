package io.ashlar.coordination;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The options of a {@link ConfigStore}. Immutable. */
public final class ConfigOptions {
  private static final int MAX_HISTORY = 100;

  private final Consumer<ConfigSnapshot> validator;
  private final @Nullable Path localCopy;
  private final int maxHistory;

  private ConfigOptions(
      Consumer<ConfigSnapshot> validator, @Nullable Path localCopy, int maxHistory) {
    this.validator = validator;
    this.localCopy = localCopy;
    this.maxHistory = maxHistory;
  }

  /**
   * {@return options that validate some keys in each version} Other keys are kept unchecked, so
   * releases that know different keys can share a configuration.
   *
   * @param keys the keys that this process reads
   */
  public static ConfigOptions of(ConfigKey<?>... keys) {
    List<ConfigKey<?>> all = List.of(keys);
    if (all.stream().map(ConfigKey::name).distinct().count() < all.size()) {
      throw new IllegalArgumentException("keys=" + all + ", must have distinct names");
    }
    return new ConfigOptions(snapshot -> all.forEach(snapshot::get), null, 20);
  }

  /**
   * {@return a copy with an additional check, for constraints between keys}
   *
   * @param check throws if a version is invalid. It is not applied to the defaults of a
   *     configuration that has never been written
   */
  public ConfigOptions withValidator(Consumer<? super ConfigSnapshot> check) {
    return new ConfigOptions(validator.andThen(check), localCopy, maxHistory);
  }

  /**
   * {@return a copy that saves each valid version in a file} The process starts from that file if
   * the backend does not respond within two seconds. Default: none.
   *
   * @param file the file, which is replaced atomically. Missing directories are created. Opening
   *     the configuration fails if the file exists but is not a copy of this configuration
   */
  public ConfigOptions withLocalCopy(Path file) {
    return new ConfigOptions(validator, file.toAbsolutePath(), maxHistory);
  }

  /**
   * {@return a copy that keeps the given number of versions in the history} Default: 20.
   *
   * @param versions from 1 to 100, including the current one
   */
  public ConfigOptions withMaxHistory(int versions) {
    if (versions < 1 || versions > MAX_HISTORY) {
      throw new IllegalArgumentException(
          "maxHistory=" + versions + ", must be from 1 to " + MAX_HISTORY);
    }
    return new ConfigOptions(validator, localCopy, versions);
  }

  /** {@return a validator that runs all checks and throws if a version is invalid} */
  public Consumer<ConfigSnapshot> validator() {
    return validator;
  }

  /** {@return the file of the local copy} */
  public Optional<Path> localCopy() {
    return Optional.ofNullable(localCopy);
  }

  /** {@return the number of retained versions} */
  public int maxHistory() {
    return maxHistory;
  }
}
