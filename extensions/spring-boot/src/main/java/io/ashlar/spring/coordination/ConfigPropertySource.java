package io.ashlar.spring.coordination;

import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.Coordinator;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/**
 * Exposes the current version of a configuration as properties. They override configuration files,
 * but not environment variables.
 */
final class ConfigPropertySource extends EnumerablePropertySource<ConfigStore> {
  private ConfigPropertySource(ConfigStore config) {
    super("ashlarConfig", config);
  }

  /** Opens a configuration and adds it to an environment. */
  static ConfigStore install(
      Coordinator coordinator,
      CoordinationProperties.Config properties,
      ConfigurableEnvironment environment) {
    String name = properties.name();
    String copy = properties.localCopy();
    if (name == null) {
      throw Coordinators.SECTION.invalid("config.name", null, "is required");
    }
    ConfigOptions options =
        copy == null ? ConfigOptions.of() : ConfigOptions.of().withLocalCopy(Path.of(copy));
    ConfigStore config = coordinator.config(name, options);
    MutablePropertySources sources = environment.getPropertySources();
    if (sources.contains(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)) {
      sources.addAfter(
          StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
          new ConfigPropertySource(config));
    } else {
      sources.addFirst(new ConfigPropertySource(config));
    }
    return config;
  }

  @Override
  public String[] getPropertyNames() {
    return getSource().current().values().keySet().toArray(String[]::new);
  }

  @Override
  public @Nullable Object getProperty(String name) {
    return getSource().current().values().get(name);
  }
}
