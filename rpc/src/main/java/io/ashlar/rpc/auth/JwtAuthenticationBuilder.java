package io.ashlar.rpc.auth;

import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link JwtAuthentication}. Not thread-safe. */
public final class JwtAuthenticationBuilder {
  private static final Duration MAX_SKEW = Duration.ofMinutes(10);

  private @Nullable String issuer;
  private @Nullable String audience;
  private @Nullable Callable<String> keys;
  private List<String> rolesClaim = List.of();
  private Duration clockSkew = Duration.ofSeconds(30);
  private InstantSource clock = InstantSource.system();
  private LongSupplier ticker = System::nanoTime;

  JwtAuthenticationBuilder() {}

  /**
   * Sets the issuer.
   *
   * @param issuer the exact value of the claim {@code iss}
   * @return this builder
   */
  public JwtAuthenticationBuilder issuer(String issuer) {
    this.issuer = Objects.requireNonNull(issuer, "issuer");
    return this;
  }

  /**
   * Sets the name of this service, so that tokens for other services are rejected.
   *
   * @param audience one of the values of the claim {@code aud}
   * @return this builder
   */
  public JwtAuthenticationBuilder audience(String audience) {
    this.audience = Objects.requireNonNull(audience, "audience");
    return this;
  }

  /**
   * Sets the address of the issuer's public keys.
   *
   * @param jwks the {@code jwks_uri} of the provider's metadata
   * @return this builder
   * @throws IllegalArgumentException unless it is https, or http on the loopback interface
   */
  public JwtAuthenticationBuilder keys(URI jwks) {
    Provider.requireSecure("keys", jwks);
    this.keys = () -> Provider.read(Provider.open(jwks));
    return this;
  }

  /**
   * Sets another source of the issuer's public keys, such as a file or the application's HTTP
   * client.
   *
   * @param jwks returns a JWK set in JSON; called in the background, and must not block
   *     indefinitely
   * @return this builder
   */
  public JwtAuthenticationBuilder keys(Callable<String> jwks) {
    this.keys = Objects.requireNonNull(jwks, "jwks");
    return this;
  }

  /**
   * Sets the claim that lists the caller's {@linkplain io.ashlar.rpc.Allow#roles roles}. By
   * default, callers have no roles.
   *
   * @param path the name of the claim and of any nested members: {@code "realm_access", "roles"}
   *     for Keycloak's realm roles, or {@code "roles"} for Microsoft Entra ID
   * @return this builder
   */
  public JwtAuthenticationBuilder rolesClaim(String... path) {
    this.rolesClaim = List.of(path);
    return this;
  }

  /**
   * Sets how far the clocks of issuer and server may differ. Default: 30 seconds.
   *
   * @param skew from 0 to 10 minutes, in whole seconds
   * @return this builder
   * @throws IllegalArgumentException if it is out of range
   */
  public JwtAuthenticationBuilder clockSkew(Duration skew) {
    if (skew.isNegative() || skew.compareTo(MAX_SKEW) > 0) {
      throw new IllegalArgumentException(
          "clockSkew=" + skew + ", must be from PT0S to " + MAX_SKEW);
    }
    this.clockSkew = skew;
    return this;
  }

  /**
   * Sets the clock used to check token expiry. Default: the system clock.
   *
   * @param clock the clock
   * @return this builder
   */
  public JwtAuthenticationBuilder clock(InstantSource clock) {
    this.clock = Objects.requireNonNull(clock, "clock");
    return this;
  }

  /**
   * Sets the time source used to decide when to reload the keys. Default: {@link System#nanoTime}.
   *
   * @param ticker returns monotonic nanoseconds from any origin
   * @return this builder
   */
  public JwtAuthenticationBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Builds an authenticator, which begins to load the keys. The provider may be down at this time.
   *
   * @return a new authenticator
   * @throws IllegalStateException if the issuer, the audience or the keys are missing
   */
  public JwtAuthentication build() {
    if (issuer == null
        || issuer.isBlank()
        || audience == null
        || audience.isBlank()
        || keys == null) {
      throw new IllegalStateException("JwtAuthentication needs an issuer, an audience and keys");
    }
    return new JwtAuthentication(
        issuer,
        audience,
        new SigningKeys("the keys of " + issuer, keys, ticker),
        rolesClaim,
        clockSkew,
        clock);
  }
}
