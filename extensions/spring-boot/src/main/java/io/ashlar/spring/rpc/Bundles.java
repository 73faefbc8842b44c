package io.ashlar.spring.rpc;

import io.ashlar.network.Tls;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Looks up the SSL bundles of {@code spring.ssl.bundle}.
 *
 * @param beans the beans of the application
 */
record Bundles(BeanFactory beans) {
  /**
   * {@return the certificates of a bundle}
   *
   * @param name the name of the bundle
   * @throws IllegalArgumentException if there is no such bundle
   */
  Tls tls(String name) {
    SslBundle bundle = find(name);
    return Tls.ofContext(RestrictedSslContext.of(bundle.createSslContext(), bundle.getOptions()));
  }

  /**
   * {@return the certificates of a server's bundle}
   *
   * @param name the name of the bundle
   * @param chosen null to demand certificates if the bundle has a truststore
   * @throws IllegalArgumentException if there is no such bundle, or it needs a truststore
   */
  Tls serverTls(String name, Tls.@Nullable ClientAuth chosen) {
    if (find(name).getStores().getTrustStore() != null) {
      return tls(name).withClientAuth(Objects.requireNonNullElse(chosen, Tls.ClientAuth.REQUIRED));
    } else if (chosen != null && chosen != Tls.ClientAuth.NONE) {
      throw new IllegalArgumentException(
          "the bundle "
              + name
              + " needs a truststore, or any certificate of a public authority would be accepted");
    }
    return tls(name);
  }

  private SslBundle find(String name) {
    try {
      SslBundles bundles =
          beans.getBeanProvider(SslBundles.class).getIfAvailable(DefaultSslBundleRegistry::new);
      return bundles.getBundle(name);
    } catch (NoSuchSslBundleException e) {
      throw new IllegalArgumentException("spring.ssl.bundle has no such bundle", e);
    }
  }
}
