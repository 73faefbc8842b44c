package io.ashlar.spring.coordination;

import io.ashlar.coordination.Coordinator;
import io.ashlar.spring.config.Part;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Reads the configuration from a server before any bean is defined, so that conditions see it, too.
 * A backend that is itself a bean is read later, by the auto-configuration.
 */
final class ConfigInitializer
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    if (ClassUtils.isPresent("io.ashlar.coordination.Coordinator", getClass().getClassLoader())) {
      Present.initialize(context);
    }
  }

  private static final class Present {
    static void initialize(ConfigurableApplicationContext context) {
      CoordinationProperties properties = CoordinationProperties.of(context.getEnvironment());
      CoordinationProperties.Config config = properties.config();
      if (Part.COORDINATION.isDisabled(context.getEnvironment())
          || config == null
          || !properties.hasOwnBackend()) {
        return;
      }
      ConfigurableListableBeanFactory beans = context.getBeanFactory();
      Coordinator coordinator = Coordinators.create(properties, beans);
      try {
        beans.registerSingleton(
            "ashlarConfig",
            ConfigPropertySource.install(coordinator, config, context.getEnvironment()));
      } catch (RuntimeException e) {
        coordinator.close();
        throw e;
      }
      beans.registerSingleton("ashlarCoordinator", coordinator);
      ((DefaultSingletonBeanRegistry) beans)
          .registerDisposableBean("ashlarCoordinator", coordinator::close);
    }
  }
}
