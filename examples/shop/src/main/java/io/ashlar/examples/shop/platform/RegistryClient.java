package io.ashlar.examples.shop.platform;

import io.ashlar.coordination.CoordinationMetrics;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.Registration;
import io.ashlar.coordination.ServiceRegistry;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.spring.config.Discovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Connects a service of the split shop to the registry, which is a Raft group. */
@Configuration(proxyBeanMethods = false)
@Profile("split")
@EnableConfigurationProperties(RegistryClient.Settings.class)
class RegistryClient {
  /**
   * The properties below {@code shop.registry}.
   *
   * @param members the Raft group, as name=host:port
   * @param service the name of the web server
   * @param rpcService the name of the rpc server, if there is one
   */
  @ConfigurationProperties(prefix = "shop.registry", ignoreUnknownFields = false)
  record Settings(
      String members,
      String service,
      @Nullable String rpcService,
      @DefaultValue("10s") Duration timeout) {}

  @Bean
  RaftClient raftClient(Settings settings) {
    return RaftClient.builder(Cluster.ofClient(settings.members()))
        .timeout(settings.timeout())
        .build();
  }

  @Bean
  Coordinator coordinator(RaftClient client, Settings settings) {
    return RaftCoordinator.of(
        ReplicatedMap.of(client), CoordinationOptions.ofDefaults().withTimeout(settings.timeout()));
  }

  @Bean
  CoordinationMetrics coordinationMetrics(Coordinator coordinator) {
    return new CoordinationMetrics(coordinator);
  }

  /** The starter's rpc clients get their endpoints from this bean. */
  @Bean
  Discovery discovery(Coordinator coordinator) {
    return coordinator.registry()::source;
  }

  @Bean
  Registrar registrar(Coordinator coordinator, Settings settings, Environment environment) {
    return new Registrar(coordinator.registry(), settings, environment);
  }

  /**
   * Registers the servers while they are ready. It stops in the first phase, so the service leaves
   * before its servers drain.
   */
  static final class Registrar implements SmartLifecycle {
    private final ServiceRegistry registry;
    private final Settings settings;
    private final Environment environment;
    private final List<Registration> registrations = new ArrayList<>();

    Registrar(ServiceRegistry registry, Settings settings, Environment environment) {
      this.registry = registry;
      this.settings = settings;
      this.environment = environment;
    }

    @EventListener
    synchronized void readinessChanged(AvailabilityChangeEvent<ReadinessState> event) {
      stop();
      if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
        register(settings.service(), "local.server.port");
        if (settings.rpcService() != null) {
          register(settings.rpcService(), "local.rpc.port");
        }
      }
    }

    private void register(String service, String portProperty) {
      String host = environment.getRequiredProperty("server.address");
      int port = environment.getRequiredProperty(portProperty, Integer.class);
      registrations.add(registry.register(service, Endpoint.of(host + ":" + port, host, port)));
    }

    @Override
    public void start() {}

    @Override
    public synchronized void stop() {
      registrations.forEach(Registration::close);
      registrations.clear();
    }

    @Override
    public synchronized boolean isRunning() {
      return !registrations.isEmpty();
    }
  }
}
