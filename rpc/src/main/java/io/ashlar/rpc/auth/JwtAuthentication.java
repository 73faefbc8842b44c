package io.ashlar.rpc.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.ashlar.rpc.Allow;
import io.ashlar.rpc.IncomingCall;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.ServerInterceptor;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Permissions;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server interceptor that admits calls with a signed JSON Web Token whose scopes satisfy the
 * method's {@link Allow}. Methods without the annotation are denied.
 *
 * <pre>{@code
 * JwtAuthentication.builder()
 *     .issuer("https://id.example")
 *     .audience("orders")
 *     .keys(URI.create("https://id.example/jwks"))
 *     .build()
 * }</pre>
 *
 * <p>The token is the metadata entry {@code authorization: Bearer ...}. It needs an RSA or ECDSA
 * signature by a key of the issuer, the issuer, the audience and an expiry. The handler finds the
 * caller in {@link JwtPrincipal#current}. A stream is checked once, at its start.
 *
 * <p>A call fails with {@link StatusCode#UNAUTHENTICATED} without a valid token, with {@link
 * StatusCode#PERMISSION_DENIED} without a scope, and with {@link StatusCode#UNAVAILABLE} if its key
 * cannot be loaded. Keys are renewed after five minutes, and when no known one fits a token, at
 * most twice a second. If the provider is unreachable, known keys are accepted for an hour.
 * Thread-safe.
 */
public final class JwtAuthentication implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(JwtAuthentication.class);
  private static final String BEARER = "Bearer ";

  /** Without HMAC, no public key can be mistaken for a shared secret. */
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  private record Caller(boolean mayBlock) implements SecurityContext {}

  private final DefaultJWTProcessor<Caller> processor = new DefaultJWTProcessor<>();
  private final String issuer;
  private final String audience;
  private final SigningKeys keys;

  /** The methods without an annotation that were logged. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  JwtAuthentication(
      String issuer, String audience, SigningKeys keys, Duration clockSkew, InstantSource clock) {
    this.issuer = issuer;
    this.audience = audience;
    this.keys = keys;
    JWKSource<Caller> source = (selector, caller) -> keys.select(selector, caller.mayBlock);
    // Nimbus asks its sets whether they contain null.
    DefaultJWTClaimsVerifier<Caller> claims =
        new DefaultJWTClaimsVerifier<>(
            audience,
            new JWTClaimsSet.Builder().issuer(issuer).build(),
            new HashSet<>(List.of("exp"))) {
          @Override
          protected Date currentTime() {
            return Date.from(clock.instant());
          }
        };
    claims.setMaxClockSkew((int) clockSkew.toSeconds());
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("JWS"),
            new JOSEObjectType("at+jwt"),
            new JOSEObjectType("application/at+jwt"),
            null));
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, source));
    processor.setJWTClaimsSetVerifier(claims);
  }

  /** {@return a builder that needs an issuer, an audience and keys} */
  public static JwtAuthenticationBuilder builder() {
    return new JwtAuthenticationBuilder();
  }

  @Override
  public @Nullable Object aroundCall(IncomingCall call, Callable<@Nullable Object> next)
      throws Exception {
    Allow allow = Permissions.of(call.javaMethod());
    if (allow != null && allow.anonymous() && allow.value().length == 0) {
      return next.call();
    }
    JwtPrincipal caller = authenticate(call);
    if (allow == null || allow.anonymous()) {
      String problem =
          call.method()
              + " is denied to all callers: it "
              + (allow == null ? "has no @Allow" : "is anonymous and has scopes");
      if (reported.add(call.method())) {
        LOG.warn(problem);
      }
      throw new RpcException(StatusCode.PERMISSION_DENIED, problem);
    }
    for (String scope : allow.value()) {
      if (!caller.scopes().contains(scope)) {
        throw new RpcException(StatusCode.PERMISSION_DENIED, "the token lacks the scope " + scope);
      }
    }
    call.setPrincipal(caller);
    return next.call();
  }

  private JwtPrincipal authenticate(IncomingCall call) {
    String header = call.metadata().get("authorization");
    if (header == null || !header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      throw unauthenticated(call, "the call has no \"authorization: Bearer TOKEN\"");
    }
    boolean mayBlock = !(call instanceof CallScope scope) || scope.mayBlock();
    try {
      SignedJWT token = SignedJWT.parse(header.substring(BEARER.length()).strip());
      return principalOf(verify(token, new Caller(mayBlock)));
    } catch (RpcException undecided) {
      throw undecided;
    } catch (BadJOSEException e) {
      throw unauthenticated(
          call,
          "the token is invalid: "
              + e.getMessage()
              + "; accepted are iss "
              + issuer
              + ", aud "
              + audience
              + " and typ JWT, JWS or at+jwt");
    } catch (ParseException | JOSEException | RuntimeException e) {
      throw unauthenticated(call, "the token is no well-formed, signed JWT");
    }
  }

  private JWTClaimsSet verify(SignedJWT token, Caller caller)
      throws BadJOSEException, JOSEException {
    try {
      return processor.process(token, caller);
    } catch (BadJWSException wrongSignature) {
      if (!keys.reload(caller.mayBlock)) {
        throw wrongSignature;
      }
      return processor.process(token, caller);
    }
  }

  private static RpcException unauthenticated(IncomingCall call, String reason) {
    call.setResponseMetadata(Metadata.empty().with("www-authenticate", "Bearer"));
    return new RpcException(StatusCode.UNAUTHENTICATED, reason);
  }

  private static JwtPrincipal principalOf(JWTClaimsSet claims) {
    Set<String> scopes = new HashSet<>();
    for (String name : List.of("scope", "scp")) {
      Object claim = claims.getClaim(name);
      if (claim instanceof String text) {
        scopes.addAll(List.of(text.split(" ", -1)));
      } else if (claim instanceof List<?> list) {
        list.forEach(scope -> scopes.add(String.valueOf(scope)));
      }
    }
    scopes.remove("");
    return new JwtPrincipal(
        Objects.requireNonNullElse(claims.getSubject(), ""), scopes, claims.toJSONObject());
  }

  @Override
  public String toString() {
    return "JwtAuthentication[" + issuer + "]";
  }
}
