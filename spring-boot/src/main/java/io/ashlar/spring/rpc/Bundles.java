package io.ashlar.spring.rpc;

import io.ashlar.network.Tls;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;

/** Looks up the bundles of {@code spring.ssl.bundle}. */
record Bundles(BeanFactory beans) {
  /** Throws an {@link IllegalArgumentException} if there is no such bundle. */
  Tls tls(String name) {
    try {
      SslBundles bundles =
          beans.getBeanProvider(SslBundles.class).getIfAvailable(DefaultSslBundleRegistry::new);
      return Tls.ofContext(bundles.getBundle(name).createSslContext());
    } catch (NoSuchSslBundleException e) {
      throw new IllegalArgumentException("spring.ssl.bundle has no such bundle", e);
    }
  }
}
