package io.ashlar.spring.rpc;

import io.ashlar.resilience.concurrent.Threads;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.RpcService;
import io.ashlar.spring.config.Section;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Runs the server. It listens once all beans exist, and drains in the same phase as the web server,
 * so that both drain at the same time and before any bean is destroyed.
 */
final class RpcServerLifecycle implements SmartLifecycle, HealthCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RpcServerLifecycle.class);
  private static final Section SECTION = new Section("ashlar.rpc.server");
  private static final int DEFAULT_PORT = 9090;

  /** The phase of Boot's graceful shutdown, whose constant is in a module for web servers. */
  private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 1024;

  private final RpcProperties.Server properties;
  private final ConfigurableApplicationContext context;
  private final List<Consumer<RpcServer>> listeners = new CopyOnWriteArrayList<>();

  /** Written by the thread that starts or stops the context. */
  private volatile @Nullable RpcServer server;

  RpcServerLifecycle(RpcProperties.Server properties, ConfigurableApplicationContext context) {
    this.properties = properties;
    this.context = context;
  }

  /** Passes the current server and each later one to a listener. */
  void follow(Consumer<RpcServer> listener) {
    listeners.add(listener);
    Optional.ofNullable(server).ifPresent(listener);
  }

  private boolean shouldRun() {
    return properties.enabled() && context.getBeanNamesForAnnotation(RpcService.class).length > 0;
  }

  @Override
  public void start() {
    if (!shouldRun()) {
      return;
    }
    RpcServerBuilder builder = RpcServer.builder();
    SECTION.set("port", port(), port -> builder.listenAddress(new InetSocketAddress(host(), port)));
    if (properties.clientAuth() != null && properties.sslBundle() == null) {
      throw SECTION.invalid("client-auth", properties.clientAuth(), "needs ssl-bundle");
    }
    SECTION.set(
        "ssl-bundle",
        properties.sslBundle(),
        bundle -> builder.tls(new Bundles(context).serverTls(bundle, properties.clientAuth())));
    SECTION.set("drain-time", properties.drainTime(), builder::drainTime);
    SECTION.set("max-calls", properties.maxCalls(), builder::maxCalls);
    SECTION.set(
        "max-message-size",
        properties.maxMessageSize(),
        size -> builder.maxMessageBytes(Math.toIntExact(size.toBytes())));
    context
        .getBeansWithAnnotation(RpcService.class)
        .forEach((name, bean) -> {
          for (Class<?> type : interfacesOf(name, bean)) {
            add(builder, type, bean);
          }
        });
    context
        .getBeanProvider(RpcCustomizer.class)
        .orderedStream()
        .forEach(customizer -> customizer.customize(builder));
    RpcServer started = listen(builder);
    server = started;
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("ashlarRpcPort", Map.of("local.rpc.port", started.port())));
    listeners.forEach(listener -> listener.accept(started));
    LOG.info("rpc server listens on {}", started.address());
  }

  private int port() {
    return Objects.requireNonNullElse(properties.port(), DEFAULT_PORT);
  }

  /** Returns the interface to listen on, or null for all, which only a named port opens. */
  private @Nullable InetAddress host() {
    if (properties.address() != null) {
      return properties.address();
    }
    return Binder.get(context.getEnvironment())
        .bind("server.address", InetAddress.class)
        .orElse(properties.port() == null ? InetAddress.getLoopbackAddress() : null);
  }

  private RpcServer listen(RpcServerBuilder builder) {
    try {
      return builder.build();
    } catch (UncheckedIOException e) {
      throw SECTION.invalid("port", port(), "cannot listen there: " + e.getCause());
    }
  }

  /**
   * Returns the interfaces to serve. If the bean has several and the annotation names none, this
   * method throws rather than guesses, because an interface that is served by accident is open to
   * every caller.
   */
  private List<Class<?>> interfacesOf(String name, Object bean) {
    RpcService annotation =
        Objects.requireNonNull(context.findAnnotationOnBean(name, RpcService.class));
    if (annotation.interfaces().length > 0) {
      return List.of(annotation.interfaces());
    }
    List<Class<?>> candidates =
        ClassUtils.getAllInterfacesForClassAsSet(AopUtils.getTargetClass(bean)).stream()
            .filter(type -> !type.getName().matches("(java|org\\.springframework)\\..*"))
            .toList();
    if (candidates.size() != 1) {
      throw new IllegalArgumentException(
          "@RpcService "
              + name
              + " implements "
              + candidates
              + ": implement one interface, or name those to offer in interfaces");
    }
    return candidates;
  }

  private static <T> void add(RpcServerBuilder builder, Class<T> type, Object bean) {
    builder.service(type, type.cast(bean));
  }

  @Override
  public void stop() {
    RpcServer running = server;
    server = null;
    if (running != null) {
      running.close();
    }
  }

  @Override
  public void stop(Runnable stopped) {
    Runnable drain =
        () -> {
          try {
            stop();
          } finally {
            stopped.run();
          }
        };
    Threads.nonDaemon("rpc-server-drain", drain).start();
  }

  @Override
  public boolean isRunning() {
    return server != null;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  @Override
  public String name() {
    return "rpcServer";
  }

  @Override
  public boolean isUp() {
    return isRunning() || !shouldRun();
  }

  @Override
  public Map<String, ?> healthDetails() {
    RpcServer running = server;
    return running == null ? Map.of() : Map.of("port", running.port());
  }
}
