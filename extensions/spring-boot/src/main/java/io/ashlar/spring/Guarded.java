package io.ashlar.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method inside the pipeline that {@code ashlar.guards.NAME} configures. On a class, it
 * applies to all public methods.
 *
 * <pre>{@code
 * @Guarded(value = "stock", fallback = "unknown")
 * public int left(String item) { ... }
 * }</pre>
 *
 * <p>The method runs in the caller's thread, and the guard is outside of {@code @Transactional}, so
 * each retry has a transaction of its own. If the method returns a {@code CompletionStage} or a
 * {@code Mono}, the guard applies until that result completes. As with all of Spring's proxies, a
 * call from within the same object is not guarded.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Guarded {
  /** {@return the name of the guard} Methods with the same name share its state. */
  String value();

  /**
   * {@return a Spring expression for the key of the rate limit, such as <code>#user.id</code>} It
   * is required if and only if the guard has {@code rate-limit.per-key}.
   */
  String key() default "";

  /**
   * {@return the name of a method of the same class that supplies the result after a failure} It
   * has the same parameters, optionally followed by an exception; the most specific overload is
   * called. An overload handles every exception of the class that it declares, except for the
   * guard's {@code ignore-exceptions}. An overload without an exception parameter handles
   * rejections, timeouts and failures, but not a 4xx or another mistake of the caller.
   */
  String fallback() default "";

  /**
   * {@return whether it is harmless to run this method again, to interrupt it, or to start it in
   * another thread} It must be true if the guard has a retry or a time limit, or if the method is
   * asynchronous and the guard has a {@code max-wait}. Otherwise the application fails to start.
   * The guard is unaware of transactions: it also retries after a commit, and inside the caller's
   * transaction.
   */
  boolean idempotent() default false;
}
