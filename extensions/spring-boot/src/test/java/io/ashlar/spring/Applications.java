package io.ashlar.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.memory.MemoryBus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/** Starts applications with all auto-configurations, as a user's main class does. */
final class Applications {
  private Applications() {}

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Base {}

  /** Returns a builder for an application with the given YAML and no web server. */
  static SpringApplicationBuilder builder(String yaml, Class<?>... beans) {
    StandardEnvironment environment = new StandardEnvironment();
    try {
      new YamlPropertySourceLoader()
          .load("test", new ByteArrayResource(yaml.getBytes(UTF_8)))
          .forEach(environment.getPropertySources()::addLast);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new SpringApplicationBuilder(Base.class)
        .sources(beans)
        .environment(environment)
        // Spring Data Redis is on the class path for ExistingApplicationTest alone.
        .properties("spring.autoconfigure.exclude=" + String.join(",", candidates(".*Redis.*")))
        .web(WebApplicationType.NONE)
        .bannerMode(Banner.Mode.OFF)
        .registerShutdownHook(false);
  }

  /** Returns a runner with the starter's auto-configurations alone, which starts much faster. */
  static ApplicationContextRunner runner(Class<?>... beans) {
    return new ApplicationContextRunner()
        .withConfiguration(autoConfigurations("io.ashlar.*"))
        .withUserConfiguration(beans);
  }

  /** Returns the auto-configurations whose class names match a regular expression. */
  static AutoConfigurations autoConfigurations(String pattern) {
    return AutoConfigurations.of(
        candidates(pattern).stream()
            .map(name -> ClassUtils.resolveClassName(name, null))
            .toArray(Class<?>[]::new));
  }

  private static List<String> candidates(String pattern) {
    return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
        .filter(name -> name.matches(pattern))
        .toList();
  }

  /** Returns the messages of an exception and all its causes. */
  static String messages(Throwable failure) {
    return failure == null ? "" : failure.getMessage() + "\n" + messages(failure.getCause());
  }

  /** Gives an application a name, a bus in memory and Jackson. */
  static ApplicationContextRunner withMessaging(ApplicationContextRunner application) {
    return application
        .withPropertyValues("spring.application.name=shop")
        .withBean(Bus.class, MemoryBus::new)
        .withBean(JsonMapper.class);
  }
}
