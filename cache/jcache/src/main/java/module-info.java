/**
 * A JSR-107 (JCache) provider. See {@link io.ashlar.cache.jcache.AshlarCachingProvider}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.cache.jcache {
  requires cache.api;
  requires io.ashlar.cache;
  requires java.management;
  requires static org.jspecify;

  exports io.ashlar.cache.jcache;

  provides javax.cache.spi.CachingProvider with
      io.ashlar.cache.jcache.AshlarCachingProvider;
}
