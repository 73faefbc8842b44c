package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.rpc.RpcException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("long")
class SslBundleTest {
  @Test
  void serverAndClientUseBundlesForMutualTls(@TempDir Path folder) throws Exception {
    Path store = folder.resolve("store.p12");
    List<String> keytool =
        new ArrayList<>(
            List.of(Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
    keytool.addAll(
        List.of(
            "-genkeypair -keyalg EC -dname CN=ada -ext san=dns:localhost -storepass secret -keystore"
                .split(" ")));
    keytool.add(store.toString());
    assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
    ApplicationContextRunner secure =
        Applications.runner().withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class));
    for (String kind : List.of("keystore", "truststore")) {
      secure =
          secure.withPropertyValues(
              "spring.ssl.bundle.jks.own." + kind + ".location=" + store.toUri(),
              "spring.ssl.bundle.jks.own." + kind + ".password=secret");
    }
    secure =
        secure.withPropertyValues(
            "spring.ssl.bundle.jks.anonymous.truststore.location=" + store.toUri(),
            "spring.ssl.bundle.jks.anonymous.truststore.password=secret");
    ApplicationContextRunner client =
        secure.withPropertyValues(
            "ashlar.rpc.clients.a.services=" + RpcTest.Prices.class.getName(),
            "ashlar.rpc.clients.a.fail-fast=true",
            "ashlar.rpc.clients.a.timeout=1m");

    secure
        .withUserConfiguration(RpcTest.Free.class)
        .withPropertyValues(
            "ashlar.rpc.server.port=0",
            "ashlar.rpc.server.address=localhost",
            "ashlar.rpc.server.ssl-bundle=own",
            "spring.ssl.bundle.jks.own.options.enabled-protocols=TLSv1.3",
            "spring.ssl.bundle.jks.own.options.ciphers=TLS_AES_256_GCM_SHA384")
        .run(server -> {
          String address =
              "ashlar.rpc.clients.a.addresses=localhost:"
                  + server.getEnvironment().getProperty("local.rpc.port");
          client
              .withPropertyValues(address, "ashlar.rpc.clients.a.ssl-bundle=own")
              .run(trusted -> assertThat(trusted.getBean(RpcTest.Prices.class).of("tea")).isZero());
          for (String mismatch :
              List.of(
                  "ashlar.rpc.clients.a.ssl-bundle=anonymous",
                  "spring.ssl.bundle.jks.own.options.enabled-protocols=TLSv1.2",
                  "spring.ssl.bundle.jks.own.options.ciphers=TLS_AES_128_GCM_SHA256")) {
            client
                .withPropertyValues(address, "ashlar.rpc.clients.a.ssl-bundle=own", mismatch)
                .run(rejected ->
                    assertThatThrownBy(
                            () -> rejected.getBean(RpcTest.Prices.class).of("tea"), mismatch)
                        .isInstanceOf(RpcException.class));
          }
          client
              .withPropertyValues(address)
              .run(plain ->
                  assertThatThrownBy(() -> plain.getBean(RpcTest.Prices.class).of("tea"))
                      .hasMessageContaining("does it expect TLS?"));
        });
  }

  @Test
  void clientAuthWithoutABundleStopsTheStart() {
    Applications.runner(RpcTest.Free.class)
        .withPropertyValues("ashlar.rpc.server.client-auth=required")
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("ashlar.rpc.server.client-auth"));
  }

  /** Such a bundle trusts the JDK's authorities, from which anyone can get a certificate. */
  @Test
  void mutualTlsWithoutATruststoreStopsTheStart() {
    Applications.runner(RpcTest.Free.class)
        .withBean(
            SslBundles.class,
            () -> new DefaultSslBundleRegistry("own", SslBundle.of(SslStoreBundle.NONE)))
        .withPropertyValues(
            "ashlar.rpc.server.ssl-bundle=own", "ashlar.rpc.server.client-auth=required")
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("needs a truststore"));
  }
}
