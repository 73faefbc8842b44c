package io.ashlar.spring.cache;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;

/**
 * Gives asynchronous methods caches that never wait for Redis. Spring calls the same {@code put}
 * and {@code evict} for every method, so only a resolver can see which kind of method it serves.
 */
record NonBlockingCacheResolver(CacheResolver delegate, AshlarCacheManager manager)
    implements CacheResolver {
  /** Wraps the default resolver of Spring's cache interceptor. */
  static void install(CacheAspectSupport interceptor, AshlarCacheManager manager) {
    interceptor.afterSingletonsInstantiated(); // Chooses that resolver, if Spring has not yet.
    CacheResolver resolver = Objects.requireNonNull(interceptor.getCacheResolver());
    interceptor.setCacheResolver(new NonBlockingCacheResolver(resolver, manager));
  }

  @Override
  public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> context) {
    Collection<? extends Cache> caches = delegate.resolveCaches(context);
    return isAsynchronous(context.getMethod())
        ? caches.stream().map(manager::nonBlocking).toList()
        : caches;
  }

  private static boolean isAsynchronous(Method method) {
    return CompletableFuture.class.isAssignableFrom(method.getReturnType())
        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) != null
        || KotlinDetector.isSuspendingFunction(method);
  }
}
