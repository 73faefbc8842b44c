package io.ashlar.rpc;

import java.security.Principal;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a caller may make a call, based on its metadata and its certificate. It runs
 * before the server gives the call a share of its capacity, and before any {@link
 * ServerInterceptor}. {@link io.ashlar.rpc.auth.JwtAuthentication} is the implementation for bearer
 * tokens. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface Authenticator {
  /**
   * Authenticates and authorizes a call. The calls of one connection are passed to this method one
   * at a time, so it may compute but must not block. To ask another server, return an incomplete
   * stage.
   *
   * @param call the call, whose arguments may not have arrived yet
   * @return a stage with the caller's identity, or with null to admit an anonymous caller. An
   *     exception, thrown or in the stage, rejects the call; use an {@link RpcException} to tell
   *     the caller why
   */
  CompletionStage<@Nullable Principal> authenticate(IncomingCall call);

  /**
   * {@return whether this authenticator enforces the scopes and roles of {@link Allow}} The default
   * is false, in which case the server fails to start if any method requires a scope or a role.
   */
  default boolean checksPermissions() {
    return false;
  }
}
