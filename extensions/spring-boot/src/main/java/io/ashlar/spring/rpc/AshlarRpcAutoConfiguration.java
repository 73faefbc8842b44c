package io.ashlar.spring.rpc;

import io.ashlar.rpc.RpcMetrics;
import io.ashlar.rpc.RpcServer;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Discovery;
import io.ashlar.spring.config.Endpoints;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.config.Section;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.AbstractFactoryBean;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** Supplies the server, the clients, and a bean for each service of a client. */
@AutoConfiguration
@ConditionalOnClass(RpcServer.class)
@EnableConfigurationProperties(RpcProperties.class)
@Import(AshlarRpcAutoConfiguration.Registrar.class)
@ConditionalOnPart(Part.RPC)
class AshlarRpcAutoConfiguration {
  private static final String CLIENTS = "ashlarRpcClients";

  @Bean
  RpcServerLifecycle ashlarRpcServer(
      RpcProperties properties, ConfigurableApplicationContext context) {
    return new RpcServerLifecycle(properties.server(), context);
  }

  @Bean(CLIENTS)
  @Lazy(false)
  RpcClients ashlarRpcClients(
      RpcProperties properties,
      ObjectProvider<RpcCustomizer> customizers,
      ObjectProvider<Discovery> discovery,
      BeanFactory beans) {
    return new RpcClients(
        properties,
        customizers.orderedStream().toList(),
        new Bundles(beans),
        new Endpoints(discovery.getIfAvailable()));
  }

  record Registrar(Environment environment) implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      Binder.get(environment)
          .bindOrCreate("ashlar.rpc", RpcProperties.class)
          .clients()
          .forEach((name, client) -> {
            for (Class<?> type : client.services()) {
              registry.registerBeanDefinition(name + ":" + type.getName(), service(name, type));
            }
          });
    }

    private static RootBeanDefinition service(String client, Class<?> type) {
      RootBeanDefinition definition = new RootBeanDefinition(ServiceFactory.class);
      definition.setTargetType(ResolvableType.forClassWithGenerics(ServiceFactory.class, type));
      definition.getConstructorArgumentValues().addIndexedArgumentValue(0, type);
      definition.getConstructorArgumentValues().addIndexedArgumentValue(1, client);
      definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, client));
      definition.setDependsOn(CLIENTS); // So the client is closed after the beans that use it.

      return definition;
    }
  }

  /**
   * Creates the client's proxy for an interface. Unlike an instance supplier, a factory bean
   * survives ahead-of-time processing.
   *
   * @param <T> the interface, from which Spring learns the bean's type
   */
  static final class ServiceFactory<T> extends AbstractFactoryBean<T> {
    private final Class<T> type;
    private final String client;

    ServiceFactory(Class<T> type, String client) {
      this.type = type;
      this.client = client;
    }

    @Override
    public Class<T> getObjectType() {
      return type;
    }

    @Override
    protected T createInstance() {
      RpcClients clients = Objects.requireNonNull(getBeanFactory()).getBean(RpcClients.class);
      return new Section("ashlar.rpc.clients." + client + ".services")
          .build(() -> clients.get(client).service(type));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    @Bean
    MeterBinder ashlarRpcMetrics(RpcServerLifecycle server, RpcClients clients) {
      return registry -> {
        server.follow(started -> new RpcMetrics(started).bindTo(registry));
        clients.all().forEach(client -> new RpcMetrics(client).bindTo(registry));
      };
    }
  }
}
