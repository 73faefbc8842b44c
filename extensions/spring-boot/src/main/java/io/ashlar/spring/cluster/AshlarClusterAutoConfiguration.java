package io.ashlar.spring.cluster;

import io.ashlar.network.Cluster;
import io.ashlar.raft.NodeStatus;
import io.ashlar.raft.RaftMetrics;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.Bundles;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.config.Section;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Starts a member if {@code ashlar.cluster} has properties. Its state is a map by default. */
@AutoConfiguration
@ConditionalOnClass(RaftNode.class)
@EnableConfigurationProperties(ClusterProperties.class)
@ConditionalOnPart(Part.CLUSTER)
class AshlarClusterAutoConfiguration {
  private static final Section SECTION = new Section("ashlar.cluster");

  @Bean
  @Lazy(false)
  RaftNode ashlarRaftNode(
      ClusterProperties properties, ObjectProvider<StateMachine> machines, BeanFactory beans) {
    RaftNodeBuilder builder =
        RaftNode.builder(SECTION.build(() -> clusterOf(properties, new Bundles(beans))));
    builder.stateMachine(machines.getIfAvailable(MapStateMachine::new));
    SECTION.set("election-timeout", properties.electionTimeout(), builder::electionTimeout);
    SECTION.set("timeout", properties.timeout(), builder::timeout);
    return (properties.serveClients() ? builder.serveClients() : builder).build();
  }

  private static Cluster clusterOf(ClusterProperties properties, Bundles bundles) {
    if (properties.self() == null
        || properties.directory() == null
        || properties.members().isEmpty()) {
      throw new IllegalArgumentException("self, members and directory are required");
    }
    Cluster cluster =
        Cluster.of(properties.self(), properties.members().toArray(String[]::new))
            .withName(properties.name())
            .withDirectory(Path.of(properties.directory()));
    cluster = properties.bootstrap() ? cluster.withBootstrap() : cluster;
    Cluster listening =
        Optional.ofNullable(properties.listenAddress())
            .map(cluster::withListenAddress)
            .orElse(cluster);
    return Optional.ofNullable(properties.sslBundle())
        .map(bundles::mutualTls)
        .map(listening::withTls)
        .orElse(listening);
  }

  @Bean
  @ConditionalOnMissingBean(StateMachine.class)
  ReplicatedMap ashlarReplicatedMap(RaftNode node) {
    return ReplicatedMap.of(node.client());
  }

  /** A missing leader is no reason to be down: all instances would be restarted together. */
  @Bean
  HealthCheck ashlarClusterHealth(RaftNode node) {
    return new HealthCheck() {
      @Override
      public String name() {
        return "cluster";
      }

      @Override
      public Map<String, ?> healthDetails() {
        NodeStatus status = node.status();
        return Map.of(
            "self",
            node.name(),
            "leader",
            status.leader().orElse("none"),
            "term",
            status.term(),
            "voter",
            status.isVoter(),
            "failure",
            node.failure().map(Throwable::toString).orElse("none"));
      }

      @Override
      public boolean isUp() {
        return node.failure().isEmpty();
      }
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    @Bean
    MeterBinder ashlarRaftMetrics(ObjectProvider<RaftNode> nodes, ClusterProperties properties) {
      return registry ->
          nodes.stream()
              .filter(node -> node.name().equals(properties.self()))
              .forEach(node -> new RaftMetrics(node).bindTo(registry));
    }
  }
}
