package io.ashlar.coordination.redis;

import io.ashlar.coordination.engine.LockBackend;
import io.ashlar.coordination.engine.RenewedGrant;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.resilience.concurrent.Waits;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A lock as a key with a time to live, whose random value identifies the holder. */
record ExpiringKeys(Scope scope, ScriptRunner scripts) implements LockBackend {
  /** A repeated request finds its own value, which must not be mistaken for another holder. */
  private static final String ACQUIRE =
      """
      if redis.call('set', KEYS[1], ARGV[1], 'nx', 'px', ARGV[2]) then return {1} end
      if redis.call('pttl', KEYS[1]) == -1 then return {-1} end
      return {redis.call('get', KEYS[1]) == ARGV[1] and 1 or 0}
      """;

  private static final String IF_OWNED =
      "if redis.call('get', KEYS[1]) ~= ARGV[1] then return {0} end ";
  private static final String RENEW = IF_OWNED + "return {redis.call('pexpire', KEYS[1], ARGV[2])}";
  private static final String RELEASE = IF_OWNED + "return {redis.call('del', KEYS[1])}";
  private static final long SUCCESS = 1;
  private static final long NEVER_EXPIRES = -1;
  private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  @Override
  public boolean hasTokens() {
    return false;
  }

  @Override
  public @Nullable Grant acquire(String name, long waitNanos) {
    Key key = new Key(scope.key("locks", name));
    long sentAt = scope.nanoTime();
    long result = key.create();
    if (result == SUCCESS) {
      return RenewedGrant.start(scope, name, 0, sentAt, scope.options().timeToLive(), key);
    } else if (result == NEVER_EXPIRES) {
      throw new IllegalStateException(
          "Cannot acquire the lock: the Redis key %s exists and never expires. Delete it or use another prefix"
              .formatted(key.name));
    }
    Waits.sleep(Math.min(waitNanos, ThreadLocalRandom.current().nextLong(MAX_POLL_NANOS)));
    return null;
  }

  /** The key of one attempt. Its random value keeps it from deleting the key of a later holder. */
  private final class Key implements RenewedGrant.Requests {
    private final String name;
    private final String owner = UUID.randomUUID().toString();

    Key(String name) {
      this.name = name;
    }

    long create() {
      try {
        return run(ACQUIRE);
      } catch (RuntimeException e) {
        Object unused = scripts.send(RELEASE, name, owner); // The key may have been created.
        throw e;
      }
    }

    @Override
    public boolean renew() {
      return run(RENEW) == SUCCESS;
    }

    @Override
    public void release() {
      long unused = run(RELEASE);
    }

    private long run(String script) {
      String millis = Long.toString(scope.options().timeToLive().toMillis());
      return (Long) scripts.call(script, name, owner, millis).get(0);
    }
  }
}
