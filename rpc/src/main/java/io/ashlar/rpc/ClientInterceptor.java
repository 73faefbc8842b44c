package io.ashlar.rpc;

/**
 * Runs before each attempt of a client call, for example to add credentials or to log the call.
 *
 * <pre>{@code
 * ClientInterceptor token = call -> call.setMetadata(call.metadata().with("token", tokens.get()));
 * }</pre>
 */
@FunctionalInterface
public interface ClientInterceptor {
  /**
   * Runs once for each attempt. An exception reaches the caller, and the attempt is not made.
   *
   * <p>For the first attempt, this method runs on the caller's thread. For retries, it runs on a
   * transport thread with the caller's MDC and propagated context, and must not block. Each retry
   * starts with the metadata of the previous attempt.
   *
   * @param call the call
   */
  void beforeCall(OutgoingCall call);
}
