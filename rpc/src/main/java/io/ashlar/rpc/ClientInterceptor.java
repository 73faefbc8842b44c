package io.ashlar.rpc;

/**
 * A step before each attempt of a client: the place for credentials and logging.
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
   * <p>The first attempt runs in the thread of the caller. Later ones begin with the metadata of
   * the one before, and run with the caller's MDC and propagated context in a thread of the
   * transport, where this method must not block.
   *
   * @param call the call
   */
  void beforeCall(OutgoingCall call);
}
