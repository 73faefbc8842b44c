package io.ashlar.rpc;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares who may call a method, for {@link io.ashlar.rpc.auth.JwtAuthentication}. On an
 * interface, it applies to the methods that the interface declares and that have no annotation of
 * their own. Methods without it are denied.
 *
 * <p>The annotation cannot be ignored by accident: unless it is anonymous, the method runs only
 * after an {@link Authenticator} has returned a principal, and a server rejects an implementation
 * that declares a different {@code @Allow}. It also rejects an interface that inherits a method
 * with conflicting annotations, or that overrides a method and omits its annotation.
 */
@Documented
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Allow {
  /**
   * {@return the required scopes, all of which the token must have} If the list is empty, no scope
   * is required.
   */
  String[] value() default {};

  /**
   * {@return the required roles, all of which the caller must have} See {@link
   * io.ashlar.rpc.auth.JwtAuthenticationBuilder#rolesClaim}.
   */
  String[] roles() default {};

  /** {@return whether callers need no token} It cannot be combined with scopes or roles. */
  boolean anonymous() default false;
}
