package io.ashlar.spring.config;

import io.ashlar.network.Tls;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;

/**
 * Looks up the bundles of {@code spring.ssl.bundle}.
 *
 * @param beans the beans of the application
 */
public record Bundles(BeanFactory beans) {
  /**
   * {@return the certificates of a bundle}
   *
   * @param name the name of the bundle
   * @throws IllegalArgumentException if there is no such bundle
   */
  public Tls tls(String name) {
    try {
      SslBundles bundles =
          beans.getBeanProvider(SslBundles.class).getIfAvailable(DefaultSslBundleRegistry::new);
      return Tls.ofContext(bundles.getBundle(name).createSslContext());
    } catch (NoSuchSslBundleException e) {
      throw new IllegalArgumentException("spring.ssl.bundle has no such bundle", e);
    }
  }
}
