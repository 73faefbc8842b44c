package io.ashlar.spring.cache;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheMetrics;
import io.ashlar.cache.redis.TierMetrics;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.config.Section;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/**
 * Supplies the cache manager if {@code ashlar.cache} has a property and caching is enabled, unless
 * the application has its own or has set {@code spring.cache.type}.
 */
@AutoConfiguration(
    beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@ConditionalOnClass(Cache.class)
@EnableConfigurationProperties(CacheProperties.class)
@ConditionalOnPart(Part.CACHE)
class AshlarCacheAutoConfiguration {
  @Bean
  @ConditionalOnBean(CacheAspectSupport.class)
  @ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
  @ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
  AshlarCacheManager cacheManager(
      CacheProperties properties,
      ObjectProvider<CacheSerializer> serializer,
      ObjectProvider<SslBundles> bundles,
      ResourceLoader resources,
      ListableBeanFactory beans,
      Environment environment) {
    String spec = environment.getProperty("spring.cache.caffeine.spec");
    if (spec != null) {
      throw new Section("spring.cache.caffeine")
          .invalid(
              "spec",
              spec,
              "would be ignored; move it to ashlar.cache.defaults, or set spring.cache.type=caffeine");
    }
    for (String provider : List.of("redis", "jcache", "couchbase", "infinispan")) {
      if (Binder.get(environment)
          .bind("spring.cache." + provider, Bindable.mapOf(String.class, String.class))
          .isBound()) {
        throw new IllegalArgumentException(
            "spring.cache."
                + provider
                + " would be ignored; move it to ashlar.cache, or set spring.cache.type="
                + provider);
      }
    }
    return new AshlarCacheManager(
        properties,
        environment,
        beans,
        bundles.getIfAvailable(DefaultSslBundleRegistry::new),
        serializer.getIfAvailable(() -> new JavaSerializer(resources.getClassLoader())));
  }

  @Bean
  SmartInitializingSingleton ashlarNonBlockingCaches(
      ObjectProvider<AshlarCacheManager> managers,
      ObjectProvider<CacheAspectSupport> interceptors) {
    return () ->
        managers.ifAvailable(manager ->
            interceptors.forEach(
                interceptor -> NonBlockingCacheResolver.install(interceptor, manager)));
  }

  /** Only warns, because tests often disable caching and keep the properties. */
  @Bean
  SmartInitializingSingleton ashlarUnusedCacheProperties(
      ObjectProvider<AshlarCacheManager> manager, Environment environment) {
    return () -> {
      if (manager.getIfAvailable() == null
          && Binder.get(environment).bind("ashlar.cache", CacheProperties.class).isBound()) {
        LoggerFactory.getLogger(AshlarCacheManager.class)
            .warn(
                "ashlar.cache is ignored: @EnableCaching is missing, spring.cache.type is set, or the application has its own CacheManager");
      }
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    /** The tags are those that Spring Boot gives to the meters of other caches. */
    @Bean
    MeterBinder ashlarCacheMetrics(ObjectProvider<AshlarCacheManager> managers) {
      Tags tags = Tags.of("cache.manager", "cacheManager");
      return registry ->
          managers.ifAvailable(manager ->
              manager.follow(
                  cache -> meters(cache, tags.and("name", cache.getName())).bindTo(registry)));
    }

    private static MeterBinder meters(CacheAdapter cache, Tags tags) {
      return cache instanceof SharedCacheAdapter shared
          ? new TierMetrics(shared.getNativeCache(), tags)
          : new CacheMetrics(cache.getNativeCache(), tags);
    }
  }
}
