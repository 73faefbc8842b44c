package io.ashlar.rpc.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSecurityContextJWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWKSecurityContext;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.ashlar.rpc.Allow;
import io.ashlar.rpc.Authenticator;
import io.ashlar.rpc.IncomingCall;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.CallScope;
import io.ashlar.rpc.call.Permissions;
import java.security.Principal;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An authenticator that admits calls with a signed JSON Web Token whose scopes and roles satisfy
 * the method's {@link Allow}. Methods without the annotation are denied.
 *
 * <pre>{@code
 * JwtAuthentication.builder()
 *     .issuer("https://id.example")
 *     .audience("orders")
 *     .keys(URI.create("https://id.example/jwks"))
 *     .build()
 * }</pre>
 *
 * <p>The token is the metadata entry {@code authorization: Bearer ...}. It must have an RSA or
 * ECDSA signature from one of the issuer's keys, the configured issuer and audience, and an
 * expiration time. The handler finds the caller in {@link JwtPrincipal#current}. A stream is
 * checked once, at its start.
 *
 * <p>A call fails with {@link StatusCode#UNAUTHENTICATED} without a valid token, with {@link
 * StatusCode#PERMISSION_DENIED} if a required scope or role is missing, and with {@link
 * StatusCode#UNAVAILABLE} if its key cannot be loaded. Keys are reloaded after five minutes, and
 * when no known key matches a token, at most twice a second. If the provider is unreachable, known
 * keys are accepted for an hour. Thread-safe.
 */
public final class JwtAuthentication implements Authenticator {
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

  private final DefaultJWTProcessor<JWKSecurityContext> processor = new DefaultJWTProcessor<>();
  private final String issuer;
  private final String audience;
  private final SigningKeys keys;
  private final List<String> rolesClaim;

  /** The methods without an annotation that were logged. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  JwtAuthentication(
      String issuer,
      String audience,
      SigningKeys keys,
      List<String> rolesClaim,
      Duration clockSkew,
      InstantSource clock) {
    this.issuer = issuer;
    this.audience = audience;
    this.keys = keys;
    this.rolesClaim = rolesClaim;
    JWKSource<JWKSecurityContext> source = new JWKSecurityContextJWKSet();
    // Nimbus asks its sets whether they contain null.
    DefaultJWTClaimsVerifier<JWKSecurityContext> claims =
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
  public CompletionStage<@Nullable Principal> authenticate(IncomingCall call) {
    Allow allow = Permissions.of(call.javaMethod());
    if (allow != null && allow.anonymous()) {
      return CompletableFuture.completedFuture(null);
    }
    JWKSet known = keys.current();
    JwtPrincipal caller = verify(call, known);
    if (caller != null) {
      return CompletableFuture.completedFuture(authorize(call, allow, caller));
    }
    // The issuer may have rotated its keys, even without a new key id. Waiting for only half of
    // the remaining time lets the caller learn the cause of a failure.
    long maxNanos = call instanceof CallScope scope ? scope.nanosLeft() / 2 : Long.MAX_VALUE;
    return keys.reload(known, maxNanos)
        .thenApply(loaded -> {
          JwtPrincipal rotated = loaded.equals(known) ? null : verify(call, loaded);
          if (rotated == null) {
            throw invalid(call, "no key of the issuer matches its signature");
          }
          return authorize(call, allow, rotated);
        });
  }

  @Override
  public boolean checksPermissions() {
    return true;
  }

  /** Returns the caller, or null if none of the given keys has signed its token. */
  private @Nullable JwtPrincipal verify(IncomingCall call, JWKSet candidates) {
    String header = call.metadata().get("authorization");
    if (header == null || !header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      throw unauthenticated(call, "the call has no \"authorization: Bearer TOKEN\"");
    }
    try {
      SignedJWT token = SignedJWT.parse(header.substring(BEARER.length()).strip());
      JWKSecurityContext context = new JWKSecurityContext(candidates.getKeys());
      if (ALGORITHMS.contains(token.getHeader().getAlgorithm())
          && processor.getJWSKeySelector().selectJWSKeys(token.getHeader(), context).isEmpty()) {
        return null;
      }
      return principalOf(processor.process(token, context));
    } catch (BadJWSException wrongSignature) {
      return null;
    } catch (BadJOSEException e) {
      throw invalid(call, String.valueOf(e.getMessage()));
    } catch (ParseException | JOSEException | RuntimeException e) {
      throw unauthenticated(call, "the token is not a well-formed, signed JWT");
    }
  }

  private Principal authorize(IncomingCall call, @Nullable Allow allow, JwtPrincipal caller) {
    if (allow == null) {
      throw misconfigured(call, "has no @Allow");

    } else if (allow.roles().length > 0 && rolesClaim.isEmpty()) {
      throw misconfigured(call, "needs roles, but rolesClaim is not set");
    }
    requireAll("scope", allow.value(), caller.scopes());
    requireAll("role", allow.roles(), caller.roles());
    return caller;
  }

  private static void requireAll(String kind, String[] required, Set<String> granted) {
    for (String name : required) {
      if (!granted.contains(name)) {
        throw new RpcException(
            StatusCode.PERMISSION_DENIED, "the token lacks the " + kind + " " + name);
      }
    }
  }

  private RpcException misconfigured(IncomingCall call, String cause) {
    String problem = call.method() + " is denied to all callers: it " + cause;
    if (reported.add(call.method())) {
      LOG.warn(problem);
    }
    return new RpcException(StatusCode.PERMISSION_DENIED, problem);
  }

  private RpcException invalid(IncomingCall call, String cause) {
    return unauthenticated(
        call,
        "the token is invalid: "
            + cause
            + "; accepted are iss "
            + issuer
            + ", aud "
            + audience
            + " and typ JWT, JWS or at+jwt");
  }

  private static RpcException unauthenticated(IncomingCall call, String reason) {
    call.setResponseMetadata(Metadata.empty().with("www-authenticate", "Bearer"));
    return new RpcException(StatusCode.UNAUTHENTICATED, reason);
  }

  private JwtPrincipal principalOf(JWTClaimsSet claims) throws BadJOSEException {
    // Nimbus checks only that a required claim is present, even if its value is null.
    if (claims.getExpirationTime() == null) {
      throw new BadJOSEException("the claim exp has no value");
    }
    String subject = Objects.requireNonNullElse(claims.getSubject(), "");
    if (subject.isBlank() && claims.getClaims().containsKey("sub")) {
      throw new BadJOSEException("the claim sub has no value");
    }
    Set<String> scopes = new HashSet<>();
    for (String name : List.of("scope", "scp")) {
      Object claim = claims.getClaim(name);
      scopes.addAll(namesIn(claim instanceof String text ? List.of(text.split(" ", -1)) : claim));
    }
    Object roles = claims.getClaims();
    for (String name : rolesClaim) {
      roles = roles instanceof Map<?, ?> members ? members.get(name) : null;
    }
    return new JwtPrincipal(subject, scopes, namesIn(roles), claims.toJSONObject());
  }

  /** Returns the strings of a claim that is a list or a single string. */
  private static Set<String> namesIn(@Nullable Object claim) {
    Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
    return values
        .filter(value -> value instanceof String name && !name.isEmpty())
        .map(String.class::cast)
        .collect(Collectors.toSet());
  }

  @Override
  public String toString() {
    return "JwtAuthentication[" + issuer + "]";
  }
}
