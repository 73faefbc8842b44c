package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A server that has lost its scripts in a restart, and then does not respond to their text. */
class ScriptTest {
  private final Command byHash = new Command();
  private final Command byText = new Command();

  /** A command that notes how long its caller would have waited, instead of waiting. */
  private static final class Command extends CompletableFuture<Long> implements RedisFuture<Long> {
    long timeoutNanos;

    @Override
    public Long get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      timeoutNanos = unit.toNanos(timeout);
      long start = System.nanoTime();
      while (System.nanoTime() == start) { // Even a coarse clock must see that time has passed.
        Thread.onSpinWait();
      }
      return super.get(0, unit);
    }

    @Override
    public boolean await(long timeout, TimeUnit unit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String getError() {
      return null;
    }
  }

  ScriptTest() {
    byHash.completeExceptionally(new RedisNoScriptException("NOSCRIPT"));
  }

  @Test
  void secondCommandGetsOnlyTheTimeThatIsLeft() {
    Script script = script(Duration.ofMinutes(1));

    assertThatThrownBy(() -> script.run("key")).isInstanceOf(RedisCommandTimeoutException.class);

    assertThat(byText.timeoutNanos).isPositive().isLessThan(byHash.timeoutNanos);
    assertThat(byText).isCancelled();
  }

  /** Fails if the client keeps the command, because it would take a permit after reconnecting. */
  @Test
  void asynchronousTimeoutCancelsTheSecondCommand() {
    CompletableFuture<Long> response = script(Duration.ofMillis(1)).start("key");

    assertThatThrownBy(response::join).hasCauseInstanceOf(RedisCommandTimeoutException.class);

    Awaitility.await().until(byText::isCancelled);
  }

  @SuppressWarnings("unchecked") // A proxy has no type arguments.
  private Script script(Duration timeout) {
    InvocationHandler commands =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "digest" -> "hash";
              case "evalsha" -> byHash;
              case "eval" -> byText;
              default -> throw new UnsupportedOperationException(method.getName());
            };
    Class<?>[] types = {RedisScriptingAsyncCommands.class};
    Object redis = Proxy.newProxyInstance(getClass().getClassLoader(), types, commands);
    return new Script(
        (RedisScriptingAsyncCommands<String, String>) redis, timeout, "token-bucket.lua");
  }
}
