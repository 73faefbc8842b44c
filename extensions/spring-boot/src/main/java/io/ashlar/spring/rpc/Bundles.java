package io.ashlar.spring.rpc;

import io.ashlar.network.Tls;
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
    return Tls.ofContext(find(name).createSslContext());
  }

  /**
   * {@return the certificates of a bundle that also authenticates clients}
   *
   * @param name the name of the bundle
   * @throws IllegalArgumentException if there is no such bundle, or it has no truststore
   */
  Tls mutualTls(String name) {
    if (find(name).getStores().getTrustStore() == null) {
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
