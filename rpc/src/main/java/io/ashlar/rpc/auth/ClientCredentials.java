package io.ashlar.rpc.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.text.ParseException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * Requests tokens for a service with the client credentials grant of OAuth 2.0 (RFC 6749, section
 * 4.4), as the source of {@link BearerTokens}. A token without {@code expires_in} is assumed to
 * last a minute. Thread-safe.
 */
public final class ClientCredentials implements Callable<AccessToken> {
  /** For providers that name no lifetime. */
  private static final long DEFAULT_SECONDS = 60;

  private final URI endpoint;
  private final String authorization;
  private final String form;

  /**
   * Creates a source of tokens.
   *
   * @param endpoint the provider's {@code token_endpoint}
   * @param clientId the name of this service at the provider
   * @param secret its secret, which is sent by HTTP Basic authentication
   * @param scopes the scopes to request; none for the provider's default
   * @throws IllegalArgumentException unless the endpoint is https, or http on the loopback
   *     interface
   */
  public ClientCredentials(URI endpoint, String clientId, String secret, String... scopes) {
    this.endpoint = Provider.requireSecure("endpoint", endpoint);
    this.authorization =
        "Basic "
            + Base64.getEncoder()
                .encodeToString((encoded(clientId) + ":" + encoded(secret)).getBytes(UTF_8));
    this.form =
        "grant_type=client_credentials"
            + (scopes.length == 0 ? "" : "&scope=" + encoded(String.join(" ", scopes)));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  /**
   * Requests a token.
   *
   * @throws IOException if the provider cannot be reached or issues no token
   */
  @Override
  public AccessToken call() throws IOException {
    HttpURLConnection connection = Provider.open(endpoint);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Authorization", authorization);
    connection.setDoOutput(true);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(form.getBytes(UTF_8));
    }
    try {
      Map<String, Object> response = JSONObjectUtils.parse(Provider.read(connection));
      // Some providers send the number as a string.
      Object seconds = Objects.requireNonNullElse(response.get("expires_in"), DEFAULT_SECONDS);
      String token =
          Objects.requireNonNullElse(JSONObjectUtils.getString(response, "access_token"), "");
      return new AccessToken(
          token, Duration.ofSeconds((long) Double.parseDouble(seconds.toString())));
    } catch (ParseException | IllegalArgumentException e) {
      throw new IOException(
          "the response of " + endpoint + " has no valid access_token and expires_in", e);
    }
  }

  @Override
  public String toString() {
    return "ClientCredentials[" + endpoint + "]";
  }
}
