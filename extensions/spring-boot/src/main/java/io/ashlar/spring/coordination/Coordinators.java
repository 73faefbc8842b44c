package io.ashlar.spring.coordination;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.consul.ConsulCoordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.spring.config.Section;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** Creates the coordinator that the properties describe. */
final class Coordinators {
  static final Section SECTION = new Section(CoordinationProperties.PREFIX);

  private Coordinators() {}

  static Coordinator create(CoordinationProperties properties, BeanFactory beans) {
    CoordinationOptions options = SECTION.build(() -> optionsOf(properties));
    CoordinationProperties.Consul consul = properties.consul();
    if (consul != null && properties.raft() != null) {
      throw SECTION.invalid("consul.uri", consul.uri(), "set either consul or raft");
    } else if (consul != null) {
      return SECTION
          .child("consul")
          .build(() ->
              ConsulCoordinator.builder(consul.uri())
                  .token(consul::token)
                  .options(options)
                  .build());
    } else if (!ClassUtils.isPresent(
        "io.ashlar.raft.RaftNode", Coordinators.class.getClassLoader())) {
      throw SECTION.invalid("consul.uri", null, "set it, or add ashlar-raft");
    }
    return OnRaft.create(properties.raft(), options, beans);
  }

  private static CoordinationOptions optionsOf(CoordinationProperties properties) {
    CoordinationOptions defaults = CoordinationOptions.ofDefaults();
    return defaults
        .withPrefix(Objects.requireNonNullElse(properties.prefix(), defaults.prefix()))
        .withTimeToLive(Objects.requireNonNullElse(properties.timeToLive(), defaults.timeToLive()))
        .withTimeout(Objects.requireNonNullElse(properties.timeout(), defaults.timeout()));
  }

  /** Loaded only if raft is present. */
  private static final class OnRaft {
    static Coordinator create(
        CoordinationProperties.@Nullable Raft group,
        CoordinationOptions options,
        BeanFactory beans) {
      if (group == null) {
        ReplicatedMap map = beans.getBeanProvider(ReplicatedMap.class).getIfAvailable();
        if (map == null) {
          throw SECTION.invalid(
              "consul.uri",
              null,
              "there is no backend: set consul.uri, raft.members or ashlar.cluster");
        }
        return RaftCoordinator.of(map, options);
      }
      RaftClient client =
          SECTION
              .child("raft")
              .build(() ->
                  RaftClient.builder(
                          Cluster.ofClient(group.members().toArray(String[]::new))
                              .withName(group.name()))
                      .timeout(options.timeout())
                      .build());
      Coordinator coordinator = RaftCoordinator.of(ReplicatedMap.of(client), options);
      coordinator.onClose(client::close);
      return coordinator;
    }
  }
}
