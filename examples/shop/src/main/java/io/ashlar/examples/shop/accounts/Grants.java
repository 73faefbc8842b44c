package io.ashlar.examples.shop.accounts;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.oauth2.core.OAuth2AuthenticationException;
import org.springframework.security.oauth2.core.OAuth2ErrorCodes;
import org.springframework.security.oauth2.core.OAuth2RefreshToken;
import org.springframework.security.oauth2.server.authorization.JdbcOAuth2AuthorizationService;
import org.springframework.security.oauth2.server.authorization.OAuth2Authorization;
import org.springframework.security.oauth2.server.authorization.OAuth2TokenType;
import org.springframework.security.oauth2.server.authorization.client.RegisteredClientRepository;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Spring's table of grants, with single-use codes and refresh tokens (RFC 9700, section 4.14.2).
 *
 * <p>Spring reads a grant, checks it and writes it back, so concurrent requests with one code or
 * token would all succeed. Here each write is a compare-and-set on a version. A refresh token that
 * is presented again after its rotation is assumed to be stolen. The server cannot tell which party
 * is the thief, so it revokes the grant.
 */
@Component
class Grants extends JdbcOAuth2AuthorizationService {
  private static final String VERSION = "version";

  private final JdbcTemplate jdbc;
  private final TransactionTemplate transactions;

  Grants(JdbcTemplate jdbc, RegisteredClientRepository clients, TransactionTemplate transactions) {
    super(jdbc, clients);
    this.jdbc = jdbc;
    this.transactions = transactions;
  }

  @Override
  public void save(OAuth2Authorization grant) {
    String versionRead = grant.getAttribute(VERSION);
    int next = versionRead == null ? 0 : Integer.parseInt(versionRead) + 1;
    transactions.executeWithoutResult(transaction -> {
      if (next > 0) {
        advance(grant, next);
      }
      super.save(
          OAuth2Authorization.from(grant).attribute(VERSION, Integer.toString(next)).build());
    });
  }

  private void advance(OAuth2Authorization grant, int next) {
    String swap = "UPDATE oauth2_authorization SET version = ? WHERE id = ? AND version = ?";
    if (jdbc.update(swap, next, grant.getId(), next - 1) == 0) {
      throw new OAuth2AuthenticationException(OAuth2ErrorCodes.INVALID_GRANT);
    }
    OAuth2Authorization.Token<OAuth2RefreshToken> current = grant.getRefreshToken();
    if (current != null) {
      jdbc.update(
          """
          INSERT INTO used_refresh_token (token, grant_id)
          SELECT refresh_token_value, id FROM oauth2_authorization WHERE id = ? AND refresh_token_value <> ?
          """,
          grant.getId(),
          current.getToken().getTokenValue());
    }
  }

  @Override
  public @Nullable OAuth2Authorization findByToken(String token, @Nullable OAuth2TokenType type) {
    OAuth2Authorization grant = super.findByToken(token, type);
    if (grant == null && type != null && type.equals(OAuth2TokenType.REFRESH_TOKEN)) {
      jdbc.update(
          "DELETE FROM oauth2_authorization WHERE id = (SELECT grant_id FROM used_refresh_token WHERE token = ?)",
          token);
    }
    return grant;
  }

  void revokeAll(String user) {
    jdbc.update("DELETE FROM oauth2_authorization WHERE principal_name = ?", user);
  }

  @Scheduled(cron = "@hourly")
  void purge() {
    jdbc.update(
        """
        DELETE FROM oauth2_authorization
        WHERE greatest(authorization_code_expires_at, access_token_expires_at, refresh_token_expires_at) < now()
        """);
    jdbc.update("DELETE FROM used_refresh_token WHERE used < now() - interval '30 days'");
  }
}
