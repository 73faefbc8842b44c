package io.ashlar.rpc;

import java.security.Principal;
import org.jspecify.annotations.Nullable;

/**
 * Establishes who makes a call, from its metadata or its certificate. It runs in the thread of the
 * handler, before any {@link ServerInterceptor} and before the arguments are decoded.
 * Implementations must be thread-safe.
 */
@FunctionalInterface
public interface Authenticator {
  /**
   * Authenticates a call. It may block wherever a handler may. A call with streams is authenticated
   * once, at its start.
   *
   * @param call the call
   * @return the caller, or null to reject the call with {@link StatusCode#UNAUTHENTICATED}. To
   *     admit anonymous callers, return a principal that stands for them
   * @throws Exception rejects the call; an {@link RpcException} tells the caller the reason
   */
  @Nullable Principal authenticate(IncomingCall call) throws Exception;
}
