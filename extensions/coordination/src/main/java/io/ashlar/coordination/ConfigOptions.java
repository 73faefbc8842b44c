package io.ashlar.coordination;

import java.util.List;
import java.util.function.Consumer;

/** The options of a {@link ConfigStore}. Immutable. */
public final class ConfigOptions {

  private final Consumer<ConfigSnapshot> validator;

  private ConfigOptions(Consumer<ConfigSnapshot> validator) {
    this.validator = validator;
  }

  /**
   * {@return options that validate the given keys in each version} Other keys are kept unchecked,
   * so releases that know different keys can share a configuration.
   *
   * @param keys the keys that this process reads
   */
  public static ConfigOptions of(ConfigKey<?>... keys) {
    List<ConfigKey<?>> all = List.of(keys);
    if (all.stream().map(ConfigKey::name).distinct().count() < all.size()) {
      throw new IllegalArgumentException("keys=" + all + ", must have distinct names");
    }
    return new ConfigOptions(snapshot -> all.forEach(snapshot::get));
  }

  /**
   * {@return a copy with an additional check, for constraints between keys}
   *
   * @param validator throws if a version is invalid. It is not applied to the defaults of a
   *     configuration that has never been written
   */
  public ConfigOptions withValidator(Consumer<? super ConfigSnapshot> validator) {
    return new ConfigOptions(this.validator.andThen(validator));
  }

  /** {@return a validator that runs all checks and throws if a version is invalid} */
  public Consumer<ConfigSnapshot> validator() {
    return validator;
  }
}
