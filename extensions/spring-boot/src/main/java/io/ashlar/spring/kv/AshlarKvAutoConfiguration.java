package io.ashlar.spring.kv;

import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvMetrics;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.KvStoreBuilder;
import io.ashlar.kv.NodeState;
import io.ashlar.network.Cluster;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.Bundles;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.config.Section;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Starts a node or a client if {@code ashlar.kv} has properties. */
@AutoConfiguration
@ConditionalOnClass(KvStore.class)
@EnableConfigurationProperties(KvProperties.class)
@ConditionalOnPart(Part.KV)
class AshlarKvAutoConfiguration {
  private static final Section SECTION = new Section("ashlar.kv");

  @Bean
  @Lazy(false)
  KvStore ashlarKvStore(KvProperties properties, BeanFactory beans) {
    Cluster cluster = SECTION.build(() -> clusterOf(properties, new Bundles(beans)));
    if (cluster.isClient()) {
      return configure(KvClient.builder(cluster), properties).build();
    }
    KvNodeBuilder builder = configure(KvNode.builder(cluster), properties);
    return (properties.serveClients() ? builder.serveClients() : builder).build();
  }

  private static <B extends KvStoreBuilder<B>> B configure(B builder, KvProperties properties) {
    SECTION.set("timeout", properties.timeout(), builder::timeout);
    SECTION.set("memory", properties.memory(), size -> builder.memoryBytes(size.toBytes()));
    return builder;
  }

  private static Cluster clusterOf(KvProperties properties, Bundles bundles) {
    String[] members = properties.members().toArray(String[]::new);
    String self = properties.self();
    boolean hasOptionsOfANode =
        properties.directory() != null
            || properties.listenAddress() != null
            || properties.serveClients();
    if (members.length == 0) {
      throw new IllegalArgumentException("members is required");
    } else if (self == null && hasOptionsOfANode) {
      throw new IllegalArgumentException(
          "directory, listen-address and serve-clients need self: a client holds no data");
    }
    Cluster cluster =
        (self == null ? Cluster.ofClient(members) : Cluster.of(self, members))
            .withName(properties.name());
    cluster = properties.bootstrap() ? cluster.withBootstrap() : cluster;
    cluster = properties.followReplacement() ? cluster.withFollowReplacement() : cluster;
    cluster =
        Optional.ofNullable(properties.directory())
            .map(Path::of)
            .map(cluster::withDirectory)
            .orElse(cluster);
    cluster =
        Optional.ofNullable(properties.listenAddress())
            .map(cluster::withListenAddress)
            .orElse(cluster);
    return Optional.ofNullable(properties.sslBundle())
        .map(bundles::mutualTls)
        .map(cluster::withTls)
        .orElse(cluster);
  }

  /**
   * Only a failed disk takes an instance down. A missing quorum would take all of them down
   * together.
   */
  @Bean
  HealthCheck ashlarKvHealth(@Qualifier("ashlarKvStore") KvStore store) {
    return new HealthCheck() {
      @Override
      public String name() {
        return "kv";
      }

      @Override
      public Map<String, ?> healthDetails() {
        List<String> lines = store.describe().lines().map(String::strip).toList();
        return store instanceof KvNode node
            ? Map.of("state", node.state().name(), "ready", node.isReady(), "details", lines)
            : Map.of("details", lines);
      }

      @Override
      public boolean isUp() {
        return !(store instanceof KvNode node && node.state() == NodeState.FAILED);
      }
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    @Bean
    MeterBinder ashlarKvMetrics(@Qualifier("ashlarKvStore") KvStore store) {
      return new KvMetrics(store);
    }
  }
}
