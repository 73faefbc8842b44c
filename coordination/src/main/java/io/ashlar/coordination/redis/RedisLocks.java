package io.ashlar.coordination.redis;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.LockProvider;
import io.ashlar.coordination.engine.LockBackend;
import io.ashlar.coordination.engine.Locks;
import io.ashlar.coordination.engine.RenewedGrant;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.resilience.concurrent.Waits;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Locks on one Redis server or a Redis Cluster: {@code SET NX PX}, renewed and released by scripts.
 * Needs Lettuce.
 *
 * <p><b>A failover can break these locks.</b> Redis replicates asynchronously, so a promoted
 * replica may not have the key, and grants the lock a second time. So does a server that restarts
 * without its data or evicts the key. For the same reason there are no fencing tokens. Use these
 * locks to avoid duplicate work, not to protect data.
 *
 * <p>Waiting threads poll about every 20 milliseconds, and are served in no particular order.
 */
public final class RedisLocks {
  private static final String IF_OWNED =
      "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end ";
  private static final String RENEW = IF_OWNED + "return redis.call('pexpire', KEYS[1], ARGV[2])";
  private static final String RELEASE = IF_OWNED + "return redis.call('del', KEYS[1])";
  private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  private RedisLocks() {}

  /**
   * {@return locks with the default options}
   *
   * @param redis {@code connection.async()} of a server or a cluster; stays open
   */
  public static LockProvider of(RedisClusterAsyncCommands<String, String> redis) {
    return of(redis, CoordinationOptions.ofDefaults());
  }

  /**
   * {@return locks}
   *
   * @param redis {@code connection.async()} of a server or a cluster; stays open
   * @param options the options
   */
  public static LockProvider of(
      RedisClusterAsyncCommands<String, String> redis, CoordinationOptions options) {
    Scope scope = new Scope(options, "Redis");
    return new Locks(
        scope, new Backend(scope, Objects.requireNonNull(redis, "redis"), new AtomicBoolean()));
  }

  private record Backend(
      Scope scope, RedisClusterAsyncCommands<String, String> redis, AtomicBoolean runsScripts)
      implements LockBackend {
    @Override
    public boolean hasTokens() {
      return false;
    }

    @Override
    public @Nullable Grant acquire(String name, long waitNanos) {
      Key key = new Key(this, scope.key("locks", name), UUID.randomUUID().toString());
      if (!runsScripts.get()) {
        key.requireScripts();
        runsScripts.set(true);
      }
      long sentAt = System.nanoTime();
      if (key.create()) {
        return RenewedGrant.start(scope, name, 0, sentAt, scope.options().timeToLive(), key);
      }
      key.requireExpiry();
      Waits.sleep(Math.min(waitNanos, ThreadLocalRandom.current().nextLong(MAX_POLL_NANOS)));
      return null;
    }
  }

  /** The key of one attempt. Its random value keeps it from deleting the key of a later holder. */
  private record Key(Backend backend, String name, String owner) implements RenewedGrant.Requests {
    private CoordinationOptions options() {
      return backend.scope.options();
    }

    boolean create() {
      long nanos = Waits.timeout(options().timeout().toNanos(), backend.scope);
      RedisFuture<String> reply =
          backend.redis.set(
              name, owner, SetArgs.Builder.nx().px(options().timeToLive().toMillis()));
      try {
        return await(reply, nanos) != null;
      } catch (RuntimeException e) {
        // A command that was not sent yet is dropped; one that was is undone.
        reply.cancel(true);
        Object unused = run(RELEASE);
        throw e;
      }
    }

    /** Without scripts, a lock could be neither renewed nor released. */
    void requireScripts() {
      Object unused = await(run("return 0"), options().timeout().toNanos());
    }

    void requireExpiry() {
      if (Long.valueOf(-1).equals(await(backend.redis.pttl(name), options().timeout().toNanos()))) {
        throw new IllegalStateException(
            "the key "
                + name
                + " never expires, so it is no lock: delete it, or use another prefix");
      }
    }

    @Override
    public boolean renew() {
      return Long.valueOf(1).equals(await(run(RENEW), options().timeout().toNanos()));
    }

    @Override
    public void release() {
      Object unused = await(run(RELEASE), options().timeout().toNanos());
    }

    private RedisFuture<Long> run(String script) {
      String millis = Long.toString(options().timeToLive().toMillis());
      return backend.redis.eval(
          script, ScriptOutputType.INTEGER, new String[] {name}, owner, millis);
    }

    private static <T> @Nullable T await(RedisFuture<T> reply, long nanos) {
      try {
        return reply.get(nanos, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        throw Waits.interrupted("call Redis", e);
      } catch (TimeoutException e) {
        throw new BackendUnavailableException(
            "Redis has not responded in " + Duration.ofNanos(nanos), e);
      } catch (ExecutionException | CancellationException e) {
        throw new BackendUnavailableException("Redis has failed: " + e.getMessage(), e);
      }
    }
  }
}
