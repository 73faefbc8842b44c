package io.ashlar.spring.config;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Fails the application's startup if a property below {@code ashlar} belongs to no active part: its
 * name is misspelt, or its module is missing. Each part checks the names below its own prefix.
 * Startup also fails if a bean has one of our annotations but the part that implements it is
 * inactive. This is the only configuration without a condition.
 */
@AutoConfiguration
class AshlarPropertiesAutoConfiguration {
  private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("ashlar");

  @Bean
  static StartupCheck ashlarStartupCheck(
      ConfigurableListableBeanFactory beans, Environment environment) {
    requireSupportedBoot(SpringBootVersion.getVersion());
    return new StartupCheck(beans, environment);
  }

  /** An older Boot has other class names, so parts of the starter would silently stay inactive. */
  static void requireSupportedBoot(@Nullable String version) {
    if (version != null && version.matches("([1-3]|4\\.0)\\..*")) {
      throw new IllegalStateException(
          "Ashlar's starter needs Spring Boot 4.1 or newer, but this is "
              + version
              + ": upgrade Spring Boot, or remove ashlar-spring-boot-starter");
    }
  }

  /**
   * Runs the checks at startup. It also checks each bean when it is created, because a proxy or a
   * lazy factory method hides the bean's actual class until then.
   */
  static final class StartupCheck implements SmartInitializingSingleton, BeanPostProcessor {
    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final List<Part> unserved;
    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

    private final List<Part> enabled;
    private volatile boolean hasStarted;

    StartupCheck(ConfigurableListableBeanFactory beans, Environment environment) {
      this.beans = beans;
      this.environment = environment;
      enabled = Stream.of(Part.values()).filter(part -> !part.isDisabled(environment)).toList();
      unserved =
          Stream.of(Part.values()).filter(part -> part.isUnserved(environment, beans)).toList();
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
      if (!checked.contains(bean.getClass())) {
        unserved.forEach(part -> part.requireUnused(name, bean.getClass()));
        Method factory = hasStarted ? LazyBeans.factoryOf(name, beans) : null;
        if (factory != null) {
          enabled.forEach(part -> part.requireVisible(name, factory, bean.getClass()));
        }
        checked.add(bean.getClass());
      }
      return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
      check(environment, prefixes(beans));
      unserved.forEach(part -> part.requireUnused(beans));
      // Nothing else may ever ask for a service or a listener, so its creation comes too late.
      for (String name : beans.getBeanDefinitionNames()) {
        Method factory = LazyBeans.factoryOf(name, beans);
        if (factory != null) {
          for (Class<?> actual : LazyBeans.classesCreatedBy(factory)) {
            enabled.forEach(part -> part.requireVisible(name, factory, actual));
          }
        }
      }
      hasStarted = true;
    }
  }

  private static List<ConfigurationPropertyName> prefixes(ListableBeanFactory beans) {
    return Arrays.stream(beans.getBeanNamesForAnnotation(ConfigurationProperties.class))
        .map(name -> beans.findAnnotationOnBean(name, ConfigurationProperties.class, false))
        .filter(annotation -> annotation != null && annotation.prefix().startsWith("ashlar."))
        .map(annotation -> ConfigurationPropertyName.of(annotation.prefix()))
        .sorted()
        .toList();
  }

  private static void check(Environment environment, List<ConfigurationPropertyName> prefixes) {
    // As in Spring Boot's own check, environment variables and system properties are exempt.
    UnboundElementsSourceFilter isChecked = new UnboundElementsSourceFilter();
    List<ConfigurationPropertyName> accepted = new ArrayList<>(prefixes);
    accepted.add(ConfigurationPropertyName.of(Part.DISABLED));
    Stream.of(Part.values())
        .filter(part -> part.isDisabled(environment))
        .forEach(part -> accepted.add(part.prefix()));
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names && isChecked.apply(source)) {
        for (ConfigurationPropertyName name : names.filter(ROOT::isAncestorOf)) {
          if (accepted.stream()
              .noneMatch(prefix -> prefix.equals(name) || prefix.isAncestorOf(name))) {
            throw new IllegalArgumentException(
                name
                    + " is unknown: it is misspelt, or its module is not on the class path. Active are "
                    + prefixes);
          }
        }
      }
    }
  }
}
