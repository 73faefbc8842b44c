package io.ashlar.examples.shop.platform;

import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.spring.rpc.RpcCustomizer;
import java.net.MalformedURLException;
import java.net.URI;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.security.oauth2.core.DelegatingOAuth2TokenValidator;
import org.springframework.security.oauth2.jwt.JwtAudienceValidator;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtIssuerValidator;
import org.springframework.security.oauth2.jwt.JwtTimestampValidator;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.server.resource.authentication.DelegatingJwtGrantedAuthoritiesConverter;
import org.springframework.security.oauth2.server.resource.authentication.JwtAuthenticationConverter;
import org.springframework.security.oauth2.server.resource.authentication.JwtGrantedAuthoritiesConverter;

/** Checks access tokens, for REST and for rpc, without a call to the part that has issued them. */
@Configuration(proxyBeanMethods = false)
public class Tokens {
  /** The claim {@code aud} of all tokens. */
  public static final String AUDIENCE = "shop";

  /** The claim with the roles of a user. The token of a service has none. */
  public static final String ROLES = "roles";

  @Bean
  JwtDecoder jwtDecoder(JWKSource<SecurityContext> keys, ShopProperties shop) {
    NimbusJwtDecoder decoder = NimbusJwtDecoder.withJwkSource(keys).build();
    decoder.setJwtValidator(
        new DelegatingOAuth2TokenValidator<>(
            // Tokens expire after five minutes, which bounds how long a revocation takes. The
            // default clock skew tolerance would add another minute.
            new JwtTimestampValidator(Duration.ZERO),
            new JwtIssuerValidator(shop.url().toString()),
            new JwtAudienceValidator(AUDIENCE)));
    return decoder;
  }

  /** A service downloads the public keys, and keeps them while their issuer is down. */
  @Bean
  @Profile("!accounts")
  JWKSource<SecurityContext> publicKeys(
      @Value("${shop.accounts.url}") URI accounts, ShopProperties shop)
      throws MalformedURLException {
    int millis = Math.toIntExact(shop.timeout().toMillis());
    return JWKSourceBuilder.create(
            accounts.resolve("/oauth2/jwks").toURL(), new DefaultResourceRetriever(millis, millis))
        .refreshAheadCache(false)
        .rateLimited(1_000)
        .outageTolerant(Duration.ofHours(1).toMillis())
        .build();
  }

  @Bean
  @Profile("split & (catalog | payments)")
  RpcCustomizer checkRpcTokens(JwtDecoder decoder) {
    return new RpcCustomizer() {
      @Override
      public void customize(RpcServerBuilder server) {
        server.authenticator(new RpcAuthenticator(decoder));
      }
    };
  }

  /** Maps scopes to {@code SCOPE_name}, and roles to {@code ROLE_NAME}. */
  static JwtAuthenticationConverter authorities() {
    JwtGrantedAuthoritiesConverter roles = new JwtGrantedAuthoritiesConverter();
    roles.setAuthoritiesClaimName(ROLES);
    roles.setAuthorityPrefix("ROLE_");
    JwtAuthenticationConverter converter = new JwtAuthenticationConverter();
    converter.setJwtGrantedAuthoritiesConverter(
        new DelegatingJwtGrantedAuthoritiesConverter(new JwtGrantedAuthoritiesConverter(), roles));
    return converter;
  }
}
