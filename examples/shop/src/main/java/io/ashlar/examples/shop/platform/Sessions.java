package io.ashlar.examples.shop.platform;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.serializer.JdkSerializationRedisSerializer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.data.redis.serializer.SerializationException;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.session.SessionRegistryImpl;
import org.springframework.security.web.session.HttpSessionEventPublisher;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.RedisSessionMapper;
import org.springframework.session.security.SpringSessionBackedSessionRegistry;
import org.springframework.session.web.http.CookieHttpSessionIdResolver;
import org.springframework.session.web.http.DefaultCookieSerializer;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.util.AntPathMatcher;

/** Sessions live in Redis, or in this process with the profile {@code sticky}. */
@Configuration(proxyBeanMethods = false)
class Sessions {
  /** Finds the sessions of a user. Without Redis, it knows only those of this process. */
  @Bean
  SessionRegistry sessionRegistry(
      ObjectProvider<FindByIndexNameSessionRepository<? extends Session>> redis) {
    FindByIndexNameSessionRepository<? extends Session> shared = redis.getIfAvailable();
    return shared == null
        ? new SessionRegistryImpl()
        : new SpringSessionBackedSessionRegistry<>(shared);
  }

  /**
   * Treats session data that cannot be deserialized, such as data from another release, as absent.
   * The user then simply logs in again.
   */
  @Bean
  RedisSerializer<Object> springSessionDefaultRedisSerializer() {
    return new JdkSerializationRedisSerializer() {
      @Override
      public @Nullable Object deserialize(byte @Nullable [] bytes) {
        try {
          return super.deserialize(bytes);
        } catch (SerializationException unreadable) {
          return null;
        }
      }
    };
  }

  /** A request that races with a logout can leave a partial session, which is treated as absent. */
  @Bean
  @SuppressWarnings("NullAway") // The mapper may return null.
  SessionRepositoryCustomizer<RedisIndexedSessionRepository> ignorePartialSessions() {
    RedisSessionMapper mapper = new RedisSessionMapper();
    return repository ->
        repository.setRedisSessionMapper((id, fields) -> {
          try {
            return mapper.apply(id, fields);
          } catch (IllegalStateException partial) {
            return null;
          }
        });
  }

  @Bean
  HttpSessionEventPublisher forgetEndedSessions() {
    return new HttpSessionEventPublisher();
  }

  /** Ignores the cookie where no session is needed, so those paths work while Redis is down. */
  @Bean
  HttpSessionIdResolver sessionCookie() {
    DefaultCookieSerializer cookie =
        new DefaultCookieSerializer() {
          private final AntPathMatcher paths = new AntPathMatcher();

          @Override
          public List<String> readCookieValues(HttpServletRequest request) {
            String path = request.getServletPath();
            boolean isStateless =
                request.getCookies() == null
                    || path.startsWith("/api/")
                    || Stream.of(Security.PUBLIC).anyMatch(pattern -> paths.match(pattern, path));
            return isStateless ? List.of() : super.readCookieValues(request);
          }
        };
    cookie.setUseHttpOnlyCookie(true);
    CookieHttpSessionIdResolver resolver = new CookieHttpSessionIdResolver();
    resolver.setCookieSerializer(cookie);
    return resolver;
  }
}
