package io.ashlar.examples.shop.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import io.ashlar.examples.shop.platform.Tokens;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.security.oauth2.core.AuthorizationGrantType;
import org.springframework.security.oauth2.core.OAuth2AuthenticationException;
import org.springframework.security.oauth2.core.OAuth2ErrorCodes;
import org.springframework.security.oauth2.core.endpoint.PkceParameterNames;
import org.springframework.security.oauth2.jwt.JwtClaimNames;
import org.springframework.security.oauth2.server.authorization.token.JwtEncodingContext;
import org.springframework.security.oauth2.server.authorization.token.OAuth2TokenCustomizer;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.LoginUrlAuthenticationEntryPoint;
import org.springframework.security.web.servlet.util.matcher.PathPatternRequestMatcher;
import org.springframework.security.web.session.ConcurrentSessionFilter;
import org.springframework.security.web.session.SimpleRedirectSessionInformationExpiredStrategy;

/** The beans of accounts. The OAuth 2 clients are listed in {@code application-demo.yaml}. */
@Configuration(proxyBeanMethods = false)
@Profile("accounts")
@ComponentScan
@EnableConfigurationProperties(AccountsPart.Settings.class)
public class AccountsPart {
  /** The properties of this part. The other services find it at the URL. */
  @ConfigurationProperties(prefix = "shop.accounts", ignoreUnknownFields = false)
  record Settings(int passwordCost, @Nullable URI url) {}

  @Bean
  @Order(1)
  SecurityFilterChain authorizationServer(HttpSecurity http, SessionRegistry sessions) {
    return http.oauth2AuthorizationServer(
            server -> {
              http.securityMatcher(server.getEndpointsMatcher());
              server.tokenEndpoint(
                  endpoint -> endpoint.accessTokenRequestConverter(AccountsPart::checkVerifier));
            })
        // Ends the session of a locked user, as the filter chain for pages does.
        .addFilter(
            new ConcurrentSessionFilter(
                sessions, new SimpleRedirectSessionInformationExpiredStrategy("/login")))
        .authorizeHttpRequests(rules -> rules.anyRequest().authenticated())
        .exceptionHandling(errors ->
            errors.defaultAuthenticationEntryPointFor(
                new LoginUrlAuthenticationEntryPoint("/login"),
                PathPatternRequestMatcher.pathPattern("/oauth2/authorize")))
        .build();
  }

  /** Rejects a guessable PKCE verifier (RFC 7636, section 4.1), and leaves the rest to Spring. */
  private static @Nullable Authentication checkVerifier(HttpServletRequest request) {
    String verifier = request.getParameter(PkceParameterNames.CODE_VERIFIER);
    if (verifier != null && verifier.length() < 43) {
      throw new OAuth2AuthenticationException(OAuth2ErrorCodes.INVALID_REQUEST);
    }
    return null;
  }

  @Bean
  PasswordEncoder passwordEncoder(Settings settings) {
    return new BCryptPasswordEncoder(settings.passwordCost()) {
      @Override
      protected boolean matchesNonNull(String password, String hash) {
        return fitsBcrypt(password) && super.matchesNonNull(password, hash);
      }
    };
  }

  /** Returns whether bcrypt uses all of a password. It ignores bytes beyond the first 72. */
  static boolean fitsBcrypt(String password) {
    return password.getBytes(UTF_8).length <= 72;
  }

  /**
   * The key is stored in the database, so that tokens survive a restart and are valid on every
   * instance.
   */
  @Bean
  JWKSource<SecurityContext> signingKey(JdbcClient jdbc) throws JOSEException, ParseException {
    JdbcClient.StatementSpec find = jdbc.sql("SELECT jwk FROM signing_key");
    if (find.query(String.class).list().isEmpty()) {
      RSAKey key = new RSAKeyGenerator(2048).keyIDFromThumbprint(true).generate();
      jdbc.sql("INSERT INTO signing_key VALUES (1, ?) ON CONFLICT DO NOTHING")
          .param(key.toJSONString())
          .update();
    }
    return new ImmutableJWKSet<>(new JWKSet(RSAKey.parse(find.query(String.class).single())));
  }

  /** Reads the user for each token, so a refresh sees a lock-out or a changed role. */
  @Bean
  OAuth2TokenCustomizer<JwtEncodingContext> claims(Accounts accounts) {
    return token -> {
      token.getClaims().audience(new ArrayList<>(List.of(Tokens.AUDIENCE)));
      // Omit "not before": no clock skew is tolerated, so a server whose clock is behind would
      // reject a new token.
      token.getClaims().claims(claims -> claims.remove(JwtClaimNames.NBF));
      if (!AuthorizationGrantType.CLIENT_CREDENTIALS.equals(token.getAuthorizationGrantType())) {
        Authentication user = requireNonNull(token.getPrincipal());
        Accounts.Account account =
            accounts
                .find(user.getName())
                .filter(found -> !found.locked())
                .orElseThrow(
                    () -> new OAuth2AuthenticationException(OAuth2ErrorCodes.INVALID_GRANT));
        token.getClaims().claim(Tokens.ROLES, account.roles(token.getAuthorizedScopes()));
      }
    };
  }
}
