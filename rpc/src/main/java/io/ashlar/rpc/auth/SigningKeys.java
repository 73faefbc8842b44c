package io.ashlar.rpc.auth;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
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

  /** So long may the provider be unreachable. */
  private static final long USABLE_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Refresher<JWKSet> keys;
  private final LongSupplier ticker;

  SigningKeys(String subject, Callable<String> source, LongSupplier ticker) {
    this.keys = new Refresher<>(subject, () -> parse(source.call()), ticker);
    this.ticker = ticker;
    keys.refresh();
  }

  /**
   * Returns the keys that match a token; none if the issuer does not have any.
   *
   * @param mayBlock whether the thread may wait for the provider
   * @throws RpcException if that cannot be decided now
   */
  List<JWK> select(JWKSelector selector, boolean mayBlock) {
    long arrival = ticker.getAsLong();
    Refresher.Loaded<JWKSet> known = keys.latest();
    long age = known == null ? Long.MAX_VALUE : arrival - known.startNanos();
    List<JWK> matches =
        known == null || age > USABLE_NANOS ? List.of() : selector.select(known.value());
    if (matches.isEmpty() || age > FRESH_NANOS) {
      keys.refresh();
    }
    if (!matches.isEmpty()) {
      return matches;
    }
    if (!mayBlock) {
      throw new RpcException(
          StatusCode.UNAVAILABLE, "the key of the token is unknown, and the keys are being loaded");
    }
    return selector.select(loadedAfter(arrival));
  }

  /**
   * Returns whether a signature that the known keys reject is worth a second check, because the
   * keys were loaded again. Some issuers rotate without a new key id.
   */
  boolean reload(boolean mayBlock) {
    keys.refresh();
    if (mayBlock) {
      JWKSet unused = loadedAfter(ticker.getAsLong());
    }
    return mayBlock;
  }

  /** Waits for at most half of the time that is left, so that the caller learns the cause. */
  private JWKSet loadedAfter(long arrival) {
    Deadline deadline = Deadline.current();
    try {
      Refresher.Loaded<JWKSet> loaded;
      do {
        loaded = keys.await(deadline == null ? Long.MAX_VALUE : deadline.leftNanos() / 2);
      } while (loaded.startNanos() - arrival < 0);
      return loaded.value();
    } catch (ExecutionException e) {
      throw new RpcException(
          StatusCode.UNAVAILABLE,
          "the keys of the issuer cannot be loaded; the server's log has the cause");
    }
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
