package io.ashlar.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.stereotype.Component;

/**
 * Marks a component whose interfaces are served by the application's rpc server. It can also mark a
 * {@code Bean} method. The server is configured by {@code ashlar.rpc.server}.
 *
 * <p>The server listens on its own {@code address}, or else on {@code server.address}. Without
 * either, it listens on all interfaces if its {@code port} is set, and otherwise on loopback.
 * Spring Security's filter chain does not apply to it. Require client certificates, or set an
 * authenticator in an {@code RpcCustomizer}.
 */
@Component
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface RpcService {
  /**
   * {@return the interfaces to offer} They must be named if the class has several, not counting
   * those of the JDK and of Spring.
   */
  Class<?>[] interfaces() default {};
}
