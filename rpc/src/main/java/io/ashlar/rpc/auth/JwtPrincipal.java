package io.ashlar.rpc.auth;

import io.ashlar.rpc.IncomingCall;
import java.security.Principal;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The caller that a valid token identifies.
 *
 * @param subject the claim {@code sub}, or an empty string if the token has none
 * @param scopes the scopes in the claim "scope" or "scp"
 * @param roles the roles in the {@linkplain JwtAuthenticationBuilder#rolesClaim configured claim}
 * @param claims all claims, as JSON values
 */
public record JwtPrincipal(
    String subject, Set<String> scopes, Set<String> roles, Map<String, Object> claims)
    implements Principal {
  /**
   * Creates a principal with unmodifiable copies.
   *
   * @param subject the subject
   * @param scopes the scopes
   * @param roles the roles
   * @param claims the claims, without null values
   */
  public JwtPrincipal {
    Objects.requireNonNull(subject, "subject");
    scopes = Set.copyOf(scopes);
    roles = Set.copyOf(roles);
    claims = Map.copyOf(claims);
  }

  /**
   * Returns the caller of the handler that the current thread runs.
   *
   * @return the caller, or empty outside of a handler or for an anonymous method
   */
  public static Optional<JwtPrincipal> current() {
    IncomingCall call = IncomingCall.current();
    return call != null && call.principal() instanceof JwtPrincipal caller
        ? Optional.of(caller)
        : Optional.empty();
  }

  @Override
  public String getName() {
    return subject;
  }

  /** Omits the claims, which can be personal data. */
  @Override
  public String toString() {
    return "JwtPrincipal[" + subject + ", " + scopes + "]";
  }
}
