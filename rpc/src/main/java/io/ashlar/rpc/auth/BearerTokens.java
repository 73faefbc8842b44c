package io.ashlar.rpc.auth;

import io.ashlar.rpc.ClientInterceptor;
import io.ashlar.rpc.Metadata;
import io.ashlar.rpc.OutgoingCall;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Attempt;
import io.ashlar.rpc.call.Failure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;

/**
 * A client interceptor that sends an access token with each call, and renews it before it expires.
 *
 * <pre>{@code
 * RpcClient.builder().interceptor(BearerTokens.of(new ClientCredentials(endpoint, id, secret)))
 * }</pre>
 *
 * <p>The first call after half of the token's lifetime starts a renewal in the background, and so
 * does a response with {@link StatusCode#UNAUTHENTICATED}. Calls wait for the provider only if
 * there is no token with a tenth of its lifetime left: at the start, and after a long pause.
 * Asynchronous calls then block their thread, too, at most until their deadline. The first token is
 * requested when the interceptor is created. Calls that get no token fail with {@link
 * StatusCode#UNAVAILABLE} and are not sent. A call that has its own {@code authorization} entry
 * fails with an {@link IllegalStateException}. Several clients may share one object. Thread-safe.
 */
public final class BearerTokens implements ClientInterceptor {
  private static final Duration MAX_LIFETIME = Duration.ofDays(366);

  /** A token as it is sent. */
  private record Header(Metadata metadata, long lifetimeNanos) {
    static Header of(AccessToken token) {
      Duration lifetime =
          token.lifetime().compareTo(MAX_LIFETIME) > 0 ? MAX_LIFETIME : token.lifetime();
      return new Header(
          Metadata.empty().with("authorization", "Bearer " + token.value()), lifetime.toNanos());
    }
  }

  private final Refresher<Header> tokens;
  private final LongSupplier ticker;

  private BearerTokens(Callable<AccessToken> source, LongSupplier ticker) {
    this.tokens = new Refresher<>("an access token", () -> Header.of(source.call()), ticker);
    this.ticker = ticker;
    tokens.refresh();
  }

  /**
   * Returns an interceptor.
   *
   * @param source requests a new token; called in the background, at most twice a second, and must
   *     not block indefinitely
   * @return a new interceptor
   */
  public static BearerTokens of(Callable<AccessToken> source) {
    return of(source, System::nanoTime);
  }

  /**
   * Returns an interceptor with another time source.
   *
   * @param source as for {@link #of(Callable)}
   * @param ticker returns monotonic nanoseconds from any origin
   * @return a new interceptor
   */
  public static BearerTokens of(Callable<AccessToken> source, LongSupplier ticker) {
    return new BearerTokens(
        Objects.requireNonNull(source, "source"), Objects.requireNonNull(ticker, "ticker"));
  }

  @Override
  public void beforeCall(OutgoingCall call) {
    if (call.attempt() == 1 && call.metadata().get("authorization") != null) {
      throw new IllegalStateException(
          call.method()
              + " has an authorization entry already, which BearerTokens would replace. Use a client without BearerTokens to forward a caller's token.");
    }
    Header header = headerFor(call);
    Map<String, String> all = new LinkedHashMap<>(call.metadata().asMap());
    all.putAll(header.metadata.asMap());
    call.setMetadata(all.size() == 1 ? header.metadata : Metadata.of(all));
    call.onEnd(failure -> {
      Refresher.Loaded<Header> latest = tokens.latest();
      if (failure instanceof RpcException e
          && e.code() == StatusCode.UNAUTHENTICATED
          && latest != null
          && latest.value().equals(header)) {
        tokens.refresh();
      }
    });
  }

  private Header headerFor(OutgoingCall call) {
    Refresher.Loaded<Header> known = tokens.latest();
    double used = known == null ? 1 : usedShare(known);
    if (used >= 0.5) {
      tokens.refresh();
    }
    // A retry runs in a thread of the transport, which must not wait.
    if (known != null && (used < 0.9 || call.attempt() > 1)) {
      return known.value();
    }
    long start = ticker.getAsLong();
    try {
      return tokens.await(call.timeLeft().toNanos()).value();
    } catch (ExecutionException e) {
      if (known != null && usedShare(known) < 1) {
        return known.value();
      }
      Failure failure = Failure.lost(false, "no access token: " + e.getCause(), e.getCause());
      throw new RpcException(
          failure,
          new Attempt(
              call.method(), false, false, null, call.attempt(), ticker.getAsLong() - start, -1),
          true);
    }
  }

  private double usedShare(Refresher.Loaded<Header> token) {
    return (double) (ticker.getAsLong() - token.startNanos()) / token.value().lifetimeNanos;
  }
}
