package io.ashlar.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;

class RedisSettingsTest {
  private static RedisSettings bind(Map<String, String> properties) {
    return new Binder(new MapConfigurationPropertySource(properties))
        .bindOrCreate("", RedisSettings.class);
  }

  private static String login(RedisURI uri) {
    RedisCredentials credentials = uri.getCredentialsProvider().resolveCredentials().block();
    return credentials.getUsername() + ":" + new String(credentials.getPassword());
  }

  @Test
  void sentinelsHaveTheirOwnPassword() {
    RedisURI uri =
        bind(Map.of(
                "sentinel.master",
                "main",
                "sentinel.nodes",
                "a:26379,b:26380",
                "sentinel.password",
                "watch",
                "username",
                "shop",
                "password",
                "data",
                "database",
                "3",
                "ssl.enabled",
                "true"))
            .uris()
            .get(0);

    assertThat(uri.getSentinelMasterId()).isEqualTo("main");
    assertThat(uri.getDatabase()).isEqualTo(3);
    assertThat(login(uri)).isEqualTo("shop:data");
    assertThat(uri.getSentinels())
        .hasSize(2)
        .allMatch(node -> node.isSsl() && login(node).endsWith(":watch"));
  }

  @Test
  void clusterNodesGetTheLoginAndTheBundle() {
    RedisSettings settings =
        bind(
            Map.of(
                "cluster.nodes",
                "a:7000,b:7001",
                "url",
                "redis://shop:data@unused",
                "ssl.bundle",
                "redis"));

    assertThat(settings.uris())
        .allMatch(node -> node.isSsl() && login(node).equals("shop:data"))
        .map(RedisURI::getPort)
        .containsExactly(7000, 7001);
    assertThatCode(
            () -> settings.builder(new DefaultSslBundleRegistry("redis", SslBundle.of(null))))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> settings.builder(new DefaultSslBundleRegistry()))
        .hasMessageContaining("redis");
  }

  @Test
  void staticReplicasAreRejectedInsteadOfUsingLocalhost() {
    assertThatThrownBy(bind(Map.of("masterreplica.nodes", "a:1"))::uris)
        .hasMessageContaining("ashlar.cache.redis.uris");
  }
}
