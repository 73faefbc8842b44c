package io.ashlar.examples.shop.platform;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.contract.Payments;
import io.ashlar.rpc.Authenticator;
import io.ashlar.rpc.IncomingCall;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.security.Principal;
import java.util.Map;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.SimpleGrantedAuthority;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;

/** Admits remote calls whose JSON Web Token has the scope that their method needs. */
final class RpcAuthenticator implements Authenticator {
  private static final String BEARER = "Bearer ";

  /** A method that is not listed here is denied, so a new one cannot be open by accident. */
  private static final Map<String, String> SCOPES =
      Map.of(
          Catalog.class.getName() + "/offer", "stock",
          Catalog.class.getName() + "/reserve", "stock",
          Catalog.class.getName() + "/release", "stock",
          Catalog.class.getName() + "/restock", "stock",
          Payments.class.getName() + "/pay", "payments",
          Payments.class.getName() + "/refund", "payments");

  private final JwtDecoder decoder;

  RpcAuthenticator(JwtDecoder decoder) {
    this.decoder = decoder;
  }

  @Override
  public Principal authenticate(IncomingCall call) {
    Authentication caller = Tokens.authorities().convert(verify(call));
    authorize(caller, call.method());
    return caller;
  }

  /** The decoder checks the signature, the issuer, the audience and the time of expiry. */
  private Jwt verify(IncomingCall call) {
    String header = call.metadata().get("authorization");
    if (header == null || !header.startsWith(BEARER)) {
      throw new RpcException(StatusCode.UNAUTHENTICATED, "the call has no bearer token");
    }
    Jwt token;
    try {
      token = decoder.decode(header.substring(BEARER.length()));
    } catch (BadJwtException e) {
      throw new RpcException(StatusCode.UNAUTHENTICATED, "the token is invalid");
    } catch (JwtException e) {
      throw new RpcException(StatusCode.UNAVAILABLE, "the keys of the issuer cannot be loaded");
    }
    if (token.getExpiresAt() == null) {
      throw new RpcException(StatusCode.UNAUTHENTICATED, "the token never expires");
    }
    return token;
  }

  private static void authorize(Authentication caller, String method) {
    String scope = SCOPES.get(method);
    if (scope == null) {
      throw new RpcException(StatusCode.PERMISSION_DENIED, method + " is open to no caller");
    }
    if (!caller.getAuthorities().contains(new SimpleGrantedAuthority("SCOPE_" + scope))) {
      throw new RpcException(StatusCode.PERMISSION_DENIED, "the token lacks the scope " + scope);
    }
  }
}
