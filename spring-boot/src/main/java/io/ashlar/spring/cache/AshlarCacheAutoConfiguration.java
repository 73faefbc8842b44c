package io.ashlar.spring.cache;

import io.ashlar.cache.CacheMetrics;
import io.ashlar.cache.LocalCache;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ResourceLoader;

/**
 * Supplies the cache manager if caching is enabled, unless the application has its own or has set
 * {@code spring.cache.type}.
 */
@AutoConfiguration(
    beforeName = {
      "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
      "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
    })
@ConditionalOnClass(LocalCache.class)
@EnableConfigurationProperties(CacheProperties.class)
class AshlarCacheAutoConfiguration {
  @Bean
  @ConditionalOnBean(CacheAspectSupport.class)
  @ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
  @ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
  AshlarCacheManager cacheManager(
      CacheProperties properties,
      ObjectProvider<CacheSerializer> serializer,
      ResourceLoader resources) {
    return new AshlarCacheManager(
        properties,
        serializer.getIfAvailable(() -> new JavaSerializer(resources.getClassLoader())));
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
              manager.follow(cache ->
                  new CacheMetrics(cache.getNativeCache(), tags.and("name", cache.getName()))
                      .bindTo(registry)));
    }
  }
}
