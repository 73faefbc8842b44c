package io.ashlar.contracts.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.contracts.limits.LimitGuards.Limit;
import io.ashlar.resilience.Guard;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.testkit.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.slf4j.LoggerFactory;

/**
 * To everything outside a limit, its expiry is a timeout, and never a caller who gave up. Three
 * repairs of single pairs of parts each caused the next fault, so {@code expired-limits.csv} states
 * the one result of every combination.
 *
 * <p>A row nests these parts: a longer limit, {@link Observers}, the limit that expires, more
 * observers, an optional longer limit, and the call. Each row runs alone, and inside each kind of
 * longer limit. An rpc handler then throws the exceptions that the observers saw.
 *
 * <p>These combinations cannot be built: rpc's timeout with a plain call, an interrupt of an
 * asynchronous call, and a guard that notices the expiry first if there is no time limiter. Nothing
 * can be inside rpc's timeout or an interrupt, so both sets of observers are outside of those.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExpiredLimitTest {
  enum Style {
    BLOCKING,
    ASYNC
  }

  /** The part that notices the expiry first. */
  enum First {
    CLIENT,
    GUARD
  }

  interface Handler {
    void fail();
  }

  private static volatile RuntimeException thrownByHandler;
  private static final RpcServer SERVER =
      RpcServer.builder()
          .service(
              Handler.class,
              () -> {
                throw thrownByHandler;
              })
          .build();
  private static final RpcClient CLIENT =
      RpcClient.builder().address("localhost", SERVER.port()).build();
  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.ashlar");

  @BeforeAll
  static void silenceExpectedFailures() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void close() {
    CLIENT.close();
    SERVER.close();
    LOG.setLevel(null);
  }

  @ParameterizedTest(name = "{0} around {1}, {2}, {3}, {4} first")
  @CsvFileSource(resources = "expired-limits.csv", delimiter = '|')
  void eachCombinationHasOneResult(
      Limit expiring,
      Limit inner,
      Backend.Kind call,
      Style style,
      First first,
      String seenOutside,
      String seenInside) {
    List<Limit> all = List.of(Limit.NONE, Limit.TIME_LIMITER, Limit.PIPELINE, Limit.BARE_DEADLINE);
    for (Limit enclosing : all.subList(0, Tier.select(1, all.size(), all.size()))) {
      try (LimitGuards limits = new LimitGuards();
          Observers outside = new Observers();
          Observers inside = new Observers();
          Backend backend =
              new Backend(
                  call, expiring == Limit.RPC_TIMEOUT ? LimitGuards.SHORT : LimitGuards.LONG)) {
        Guard guard =
            limits
                .create(enclosing, LimitGuards.LONG)
                .around(outside)
                .around(limits.create(expiring, LimitGuards.SHORT))
                .around(inside)
                .around(limits.create(inner, LimitGuards.LONG));
        CompletableFuture<String> response =
            style == Style.ASYNC
                ? guard.callAsync(backend::queryAsync)
                : CompletableFuture.supplyAsync(
                    () -> guard.call(backend::query), task -> new Thread(task).start());
        backend.awaitCall();
        outside.addWaiters();
        inside.addWaiters();

        limits.passShortLimit();
        if (expiring == Limit.INTERRUPT) {
          backend.interruptCaller();
        } else if (first == First.CLIENT) {
          backend.expire();
        } else {
          limits.releaseTimers();
          outside.awaitFailure();
          if (style == Style.ASYNC) {
            backend.expire(); // A time limiter interrupts only a blocking call.
          }
        }

        assertThat(describe(outside) + " | " + describe(inside))
            .as("inside a longer limit: %s", enclosing)
            .isEqualTo(seenOutside + " | " + seenInside);
        assertThatThrownBy(response::join).cause().isSameAs(outside.awaitFailure());
        if (first == First.CLIENT
            && call == Backend.Kind.RPC_REFUSED
            && expiring != Limit.INTERRUPT) {
          assertThat(outside.awaitFailure()).hasMessageContaining("127.0.0.1");
        }
      }
    }
  }

  private static String describe(Observers observers) {
    thrownByHandler = observers.awaitFailure();
    RpcException fromHandler = (RpcException) catchThrowable(CLIENT.service(Handler.class)::fail);
    return String.join(
        ", ",
        thrownByHandler.getClass().getSimpleName(),
        observers.awaitReactions(),
        fromHandler.code().name());
  }
}
