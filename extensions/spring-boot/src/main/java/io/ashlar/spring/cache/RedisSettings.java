package io.ashlar.spring.cache;

import io.ashlar.cache.redis.RedisStore;
import io.ashlar.cache.redis.RedisStoreBuilder;
import io.ashlar.spring.config.Section;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * The properties below {@code spring.data.redis}. Spring Boot's own class is in a module that an
 * application without Spring Data Redis lacks.
 */
record RedisSettings(
    @Nullable String url,
    @DefaultValue("localhost") String host,
    @DefaultValue("6379") int port,
    int database,
    @Nullable String username,
    @Nullable String password,
    @Nullable Duration timeout,
    @DefaultValue Ssl ssl,
    @DefaultValue Nodes cluster,
    @DefaultValue Nodes masterreplica,
    @Nullable Sentinel sentinel) {
  private static final String PREFIX = "spring.data.redis";
  private static final Section ASHLAR_SECTION = CacheOptions.ROOT.child("redis");

  record Ssl(@Nullable Boolean enabled, @Nullable String bundle) {
    boolean isEnabled() {
      return enabled == null ? bundle != null : enabled;
    }
  }

  record Nodes(@DefaultValue List<String> nodes) {}

  record Sentinel(
      String master,
      @DefaultValue List<String> nodes,
      @Nullable String username,
      @Nullable String password) {}

  /**
   * Opens the connections that all shared caches use. {@code ashlar.cache.redis.uris} takes
   * precedence over {@code spring.data.redis}.
   */
  static RedisStore connect(
      CacheProperties.Redis ashlarProperties, Environment environment, SslBundles bundles) {
    RedisStoreBuilder builder;
    if (ashlarProperties.uris().isEmpty()) {
      RedisSettings boot =
          Binder.get(environment)
              .bind(PREFIX, RedisSettings.class)
              .orElseThrow(() ->
                  ASHLAR_SECTION.invalid(
                      "uris", null, "a shared cache needs this property or " + PREFIX));
      builder = new Section(PREFIX).build(() -> boot.builder(bundles));
    } else {
      builder =
          ASHLAR_SECTION
              .child("uris")
              .build(() -> RedisStore.builder(ashlarProperties.uris().toArray(String[]::new)));
    }
    ASHLAR_SECTION.set("timeout", ashlarProperties.timeout(), builder::timeout);
    return (ashlarProperties.cluster() ? builder.cluster() : builder)
        .prefix(ashlarProperties.keyPrefix())
        .connect();
  }

  RedisStoreBuilder builder(SslBundles bundles) {
    RedisStoreBuilder builder = RedisStore.builder(uris());
    if (timeout != null) {
      builder.timeout(timeout);
    }
    if (ssl.bundle != null) {
      builder.ssl(optionsOf(bundles.getBundle(ssl.bundle)));
    }
    return sentinel == null && !cluster.nodes.isEmpty() ? builder.cluster() : builder;
  }

  /**
   * Returns the addresses to connect to. As in Spring Boot, sentinels take precedence over a
   * cluster, and the URL overrides the host, port and login properties.
   */
  List<RedisURI> uris() {
    if (!masterreplica.nodes.isEmpty()) {
      throw new IllegalArgumentException(
          "masterreplica is not supported; name the primary in ashlar.cache.redis.uris");
    }
    RedisURI server =
        url != null
            ? parseUri(url)
            : withLogin(
                RedisURI.Builder.redis(host, port).withDatabase(database), username, password);
    server.setSsl(server.isSsl() || ssl.isEnabled());
    if (sentinel != null) {
      RedisURI.Builder primary =
          RedisURI.builder()
              .withSentinelMasterId(sentinel.master)
              .withDatabase(server.getDatabase());
      for (String node : sentinel.nodes) {
        primary.withSentinel(withLogin(parse(node), sentinel.username, sentinel.password));
      }
      return List.of(primary.withAuthentication(server).withSsl(server).build());
    }
    return cluster.nodes.isEmpty()
        ? List.of(server)
        : cluster.nodes.stream()
            .map(node -> parse(node).withAuthentication(server).withSsl(server).build())
            .toList();
  }

  /**
   * Parses a URL. The parser's exception is deliberately not attached as the cause, because its
   * message contains the password.
   */
  private static RedisURI parseUri(String uri) {
    try {
      return RedisURI.create(uri);
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IllegalArgumentException(
          "url must have the form redis://[user:password@]host[:port][/database], with special characters percent-encoded");
    }
  }

  private static RedisURI.Builder parse(String node) {
    RedisURI address = RedisURI.create("redis://" + node);
    return RedisURI.Builder.redis(address.getHost(), address.getPort());
  }

  private static RedisURI withLogin(
      RedisURI.Builder address, @Nullable String username, @Nullable String password) {
    if (!StringUtils.hasLength(password)) {
      return address.build();
    }
    char[] secret = Objects.requireNonNull(password).toCharArray();
    return (StringUtils.hasLength(username)
            ? address.withAuthentication(username, secret)
            : address.withPassword(secret))
        .build();
  }

  private static SslOptions optionsOf(SslBundle bundle) {
    SslOptions.Builder options =
        SslOptions.builder()
            .keyManager(bundle.getManagers().getKeyManagerFactory())
            .trustManager(bundle.getManagers().getTrustManagerFactory());
    Optional.ofNullable(bundle.getOptions().getCiphers()).ifPresent(options::cipherSuites);
    Optional.ofNullable(bundle.getOptions().getEnabledProtocols()).ifPresent(options::protocols);
    return options.build();
  }
}
