package io.ashlar.rpc;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Wraps each call that the {@link Authenticator} has admitted, for example for authorization,
 * logging, tracing or setting thread-locals. One that throws after the handler has returned an
 * iterator must close that iterator.
 *
 * <pre>{@code
 * ServerInterceptor logging = (call, next) -> {
 *   call.onEnd(failure -> log.info("{} has ended", call.method(), failure));
 *   return next.call();
 * };
 * }</pre>
 */
@FunctionalInterface
public interface ServerInterceptor {
  /**
   * Called in the thread of the handler, before the arguments are decoded.
   *
   * @param call the call
   * @param next executes the call; returns the handler's result, which is a stage if the method
   *     returns one
   * @return the result for the caller
   * @throws Exception fails the call; an {@link RpcException} tells the caller the reason
   */
  @Nullable Object aroundCall(IncomingCall call, Callable<@Nullable Object> next) throws Exception;
}
