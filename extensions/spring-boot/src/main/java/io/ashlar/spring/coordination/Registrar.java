package io.ashlar.spring.coordination;

import io.ashlar.coordination.Registration;
import io.ashlar.coordination.ServiceRegistry;
import io.ashlar.loadbalancer.Endpoint;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the servers when the application is ready, and reports its readiness as their health.
 * It stops in the first phase, so that the instance leaves before its servers drain.
 */
final class Registrar
    implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
  private final ServiceRegistry registry;
  private final CoordinationProperties.Instance properties;
  private final ApplicationContext context;
  private final ReentrantLock lock = new ReentrantLock();

  // Written under the lock.
  private final List<Registration> registrations = new ArrayList<>();
  private boolean isReady;
  private volatile boolean isRunning;

  Registrar(
      ServiceRegistry registry,
      CoordinationProperties.Instance properties,
      ApplicationContext context) {
    this.registry = registry;
    this.properties = properties;
    this.context = context;
  }

  @Override
  public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
    change(() -> isReady = event.getState() == ReadinessState.ACCEPTING_TRAFFIC);
  }

  @Override
  public void start() {
    change(() -> isRunning = true);
  }

  @Override
  public void stop() {
    change(() -> isRunning = false);
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  private void change(Runnable transition) {
    lock.lock();
    try {
      transition.run();
      if (!isRunning) {
        registrations.forEach(Registration::close);
        registrations.clear();
      } else if (!registrations.isEmpty()) {
        registrations.forEach(registration -> registration.setHealthy(isReady));
      } else if (isReady) {
        register(
            "service",
            properties.service(),
            properties.port(),
            "local.server.port",
            "server.address");
        register(
            "rpc-service",
            properties.rpcService(),
            null,
            "local.rpc.port",
            "ashlar.rpc.server.address");
      }
    } finally {
      lock.unlock();
    }
  }

  private void register(
      String property,
      @Nullable String service,
      @Nullable Integer given,
      String portProperty,
      String addressProperty) {
    Coordinators.SECTION
        .child("registration")
        .set(
            property,
            service,
            name -> {
              Integer port =
                  given != null
                      ? given
                      : context.getEnvironment().getProperty(portProperty, Integer.class);
              if (port == null) {
                throw new IllegalArgumentException(
                    "there is no such server: " + portProperty + " is not set");
              }
              String host = host(addressProperty);
              Endpoint instance =
                  Endpoint.of(host + ":" + port, host, port)
                      .withWeight(properties.weight())
                      .withZone(properties.zone())
                      .withMetadata(properties.metadata());
              registrations.add(registry.register(name, instance));
            });
  }

  private String host(String addressProperty) {
    String host =
        properties.host() != null
            ? properties.host()
            : context.getEnvironment().getProperty(addressProperty);
    // Clients cannot connect to a wildcard address such as 0.0.0.0.
    if (host != null && !host.matches("[0.:\\[\\]]*")) {
      return host;
    }
    try {
      InetAddress local = InetAddress.getLocalHost();
      if (local.isLoopbackAddress()) {
        LoggerFactory.getLogger(Registrar.class)
            .warn("other hosts cannot reach {}: set ashlar.coordination.registration.host", local);
      }
      return local.getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("the local host name has no address: set host", e);
    }
  }
}
