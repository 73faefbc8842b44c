package io.ashlar.rpc.auth;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an issuer. Thread-safe.
 *
 * <p>A token with an unknown key is either forged or the first one after a rotation. Rejecting it
 * because the keys were loaded a moment ago, as a plain rate limit does, would let an attacker with
 * random key ids turn each rotation into an outage. So the call waits for the next load, and is
 * rejected only by keys that were requested after it had arrived.
 */
final class SigningKeys {
  private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);

  /** Older keys are renewed in the background, so that withdrawn ones are no longer accepted. */
  private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(5);

  /**
   * Only calls start a renewal, so an idle server must not trust older keys before it has tried.
   */
  private static final long STALE_NANOS = 2 * FRESH_NANOS;

  /** So long may the provider be unreachable. */
  private static final long USABLE_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Refresher<JWKSet> keys;
  private final LongSupplier ticker;

  SigningKeys(String subject, Callable<String> source, LongSupplier ticker) {
    this.keys = new Refresher<>(subject, () -> parse(source.call()), ticker);
    this.ticker = ticker;
    keys.refresh();
  }

  /** Returns the keys that are usable now, which may be none. */
  JWKSet current() {
    Refresher.Loaded<JWKSet> known = keys.latest();
    long age = known == null ? Long.MAX_VALUE : ticker.getAsLong() - known.startNanos();
    if (known == null || age > (keys.isFailing() ? USABLE_NANOS : STALE_NANOS)) {
      return new JWKSet();
    }
    if (age > FRESH_NANOS) {
      keys.refresh();
    }
    return known.value();
  }

  /**
   * Returns the keys of a load that begins after this call. The future fails with an {@link
   * RpcException} if they cannot be loaded in time.
   *
   * @param tried the {@linkplain #current current} keys that the caller has tried. If there were
   *     none, a failed load falls back to stale keys
   */
  CompletableFuture<JWKSet> reload(JWKSet tried, long maxNanos) {
    long arrival = ticker.getAsLong();
    return keys.next(maxNanos)
        .thenCompose(loaded ->
            loaded.startNanos() - arrival >= 0
                ? CompletableFuture.completedFuture(loaded)
                : keys.next(maxNanos / 2))
        .handle((loaded, failure) -> {
          if (failure == null) {
            return loaded.value();
          }
          JWKSet fallback = tried.getKeys().isEmpty() ? current() : new JWKSet();
          if (fallback.getKeys().isEmpty()) {
            throw new RpcException(
                StatusCode.UNAVAILABLE,
                "the keys of the issuer cannot be loaded; the server's log has the cause");
          }
          return fallback;
        });
  }

  /** Skips keys that cannot be used, so that they do not disable the others. */
  private static JWKSet parse(String json) throws ParseException {
    Map<String, Object>[] entries =
        JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(json), "keys");
    if (entries == null) {
      throw new ParseException("the document has no member \"keys\"; is it the jwks_uri?", 0);
    }
    List<JWK> usable = new ArrayList<>();
    for (Map<String, Object> entry : entries) {
      try {
        usable.add(JWK.parse(entry));
      } catch (ParseException e) {
        LOG.atInfo()
            .addKeyValue("key_id", entry.get("kid"))
            .addKeyValue("cause", e.getMessage())
            .log("skips the key {} of an issuer: {}", entry.get("kid"), e.getMessage());
      }
    }
    return new JWKSet(usable);
  }
}
