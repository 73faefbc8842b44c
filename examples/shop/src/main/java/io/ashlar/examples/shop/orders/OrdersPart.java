package io.ashlar.examples.shop.orders;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.ashlar.sharding.replica.ReplicatedDatabase;
import io.ashlar.sharding.replica.ReplicatedDatabaseBuilder;
import io.ashlar.sharding.replica.WalPosition;
import io.ashlar.spring.rpc.RpcCustomizer;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** The beans of orders. */
@Configuration(proxyBeanMethods = false)
@Profile("orders")
@ComponentScan
@EnableConfigurationProperties(OrdersPart.Settings.class)
public class OrdersPart {
  /** The properties of this part; {@code application.yaml} explains them. */
  @ConfigurationProperties(prefix = "shop.orders", ignoreUnknownFields = false)
  record Settings(
      @DurationUnit(ChronoUnit.SECONDS) Duration payWithin,
      @DurationUnit(ChronoUnit.SECONDS) Duration paymentCheck,
      @DurationUnit(ChronoUnit.SECONDS) Duration saleHold,
      @DefaultValue List<String> nodes,
      @DefaultValue("") String clientSecret) {}

  /** Connects to several database nodes, and tracks which of them is the primary. */
  @Bean
  @ConditionalOnProperty("shop.orders.nodes")
  ReplicatedDatabase nodes(Settings settings, MeterRegistry meters) throws SQLException {
    ReplicatedDatabaseBuilder builder = ReplicatedDatabase.builder().name("orders");
    List<HikariDataSource> pools = new ArrayList<>();
    for (String url : settings.nodes()) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      pool.setMinimumIdle(2);
      pool.setMaximumPoolSize(16);
      pool.setConnectionTimeout(1_000); // The replicated database retries until its own maxWait.
      pool.setInitializationFailTimeout(-1);
      pools.add(pool);
      pool.setPoolName("node-" + pools.size());
      pool.setMetricRegistry(meters);
      builder.node("node-" + pools.size(), pool);
    }
    ReplicatedDatabase nodes = builder.build();
    ShardingMetrics.of(nodes).bindTo(meters);
    nodes.onClose(() -> pools.forEach(HikariDataSource::close));
    return nodes;
  }

  /** Sends read-only transactions to a replica, which may lag, and all others to the primary. */
  @Bean
  @ConditionalOnProperty("shop.orders.nodes")
  DataSource dataSource(ReplicatedDatabase nodes) {
    var dataSource = new LazyConnectionDataSourceProxy(nodes.primary());
    dataSource.setReadOnlyDataSource(nodes.replica(WalPosition.NONE));
    return dataSource;
  }

  /** As a service, this part is an OAuth 2 client, and sends its token with every call. */
  @Bean
  @Profile("split")
  RpcCustomizer sendRpcTokens(@Value("${shop.accounts.url}") URI accounts, Settings settings) {
    ServiceTokens tokens =
        new ServiceTokens(accounts.resolve("/oauth2/token"), settings.clientSecret());
    return new RpcCustomizer() {
      @Override
      public void customize(String name, RpcClientBuilder client) {
        client.interceptor(tokens);
      }
    };
  }
}
