package io.ashlar.loadbalancer.proxy.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.proxy.config.ClusterConfig;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The affinity cookies of a cluster's servers. Immutable.
 *
 * <p>A cookie is the HMAC of a server's id. It reveals no address, and a client cannot compute the
 * cookie of another server. Proxies with the same secret accept each other's cookies.
 */
public final class Affinity {
  private static final String ALGORITHM = "HmacSHA256";

  /** The HMAC is truncated to this length, which Base64 encodes without padding. */
  private static final int TOKEN_BYTES = 18;

  /** The random secret that is used if the configuration has none. */
  private static final byte[] PROCESS_SECRET = new byte[32];

  static {
    new SecureRandom().nextBytes(PROCESS_SECRET);
  }

  private final ClusterConfig.Cookie cookie;
  private final Map<String, String> tokensById = new HashMap<>();
  private final Map<String, String> idsByToken = new HashMap<>();

  Affinity(String cluster, ClusterConfig.Cookie cookie, List<Endpoint> endpoints) {
    this.cookie = cookie;
    String secret = cookie.secret();
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(
          new SecretKeySpec(secret == null ? PROCESS_SECRET : secret.getBytes(UTF_8), ALGORITHM));
      for (Endpoint endpoint : endpoints) {
        byte[] signature = mac.doFinal((cluster + "\n" + endpoint.id()).getBytes(UTF_8));
        String token = Base64.getUrlEncoder().encodeToString(Arrays.copyOf(signature, TOKEN_BYTES));
        tokensById.put(endpoint.id(), token);
        idsByToken.put(token, endpoint.id());
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign affinity tokens with " + ALGORITHM, e);
    }
  }

  /** Returns the id of the server in a request's cookie, or null if it has no valid one. */
  @Nullable String serverOf(RequestHead request) {
    return request.headers().cookies(cookie.name()).stream()
        .map(idsByToken::get)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Writes {@code Set-Cookie}, unless the request has this server's cookie already. */
  public void write(HeadBytes out, RequestHead request, String server, boolean isSecure) {
    String token = tokensById.get(server);
    if (token != null && !server.equals(serverOf(request))) {
      Duration maxAge = cookie.maxAge();
      out.field("Cache-Control", "private"); // A shared cache would give all users this cookie.
      out.field(
          "Set-Cookie",
          cookie.name()
              + "="
              + token
              + "; Path=/; HttpOnly; SameSite=Lax"
              + (isSecure ? "; Secure" : "")
              + (maxAge == null ? "" : "; Max-Age=" + maxAge.toSeconds()));
    }
  }
}
