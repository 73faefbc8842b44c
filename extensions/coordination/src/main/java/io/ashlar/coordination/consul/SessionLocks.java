package io.ashlar.coordination.consul;

import io.ashlar.coordination.engine.Feed;
import io.ashlar.coordination.engine.LockBackend;
import io.ashlar.coordination.engine.Names;
import io.ashlar.coordination.engine.RenewedGrant;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements each lock as a key that a dedicated Consul session holds. When the session expires,
 * Consul deletes the key. The fencing token is the Raft index at which the key was locked.
 */
record SessionLocks(Scope scope, ConsulApi api, KvStore store, Semaphore blockingQueries)
    implements LockBackend {
  /** Each blocking query occupies one of the agent's connections. Further waiters poll. */
  private static final int MAX_QUERIES = 32;

  private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** The longest lock delay that Consul accepts. */
  private static final Duration MAX_LOCK_DELAY = Duration.ofSeconds(60);

  SessionLocks(Scope scope, ConsulApi api, KvStore store) {
    this(scope, api, store, new Semaphore(MAX_QUERIES));
  }

  private static void pause(long waitNanos) {
    Waits.sleep(Math.min(waitNanos, ThreadLocalRandom.current().nextLong(MAX_POLL_NANOS)));
  }

  private void awaitChange(String key, long index, long waitNanos) {
    if (waitNanos == 0 || !blockingQueries.tryAcquire()) {
      pause(waitNanos);
      return;
    }
    try {
      api.await("kv/" + key, index, Math.min(waitNanos, Feed.MAX_WAIT.toNanos()));
    } finally {
      blockingQueries.release();
    }
  }

  @Override
  public @Nullable Grant acquire(String name, long waitNanos) {
    String key = scope.key("locks", Names.escape(name));
    ConsulApi.Response state = api.get("kv/" + key);
    if (!holder(state).isEmpty()) {
      awaitChange(key, state.index(), waitNanos);
      return null;
    }
    long sentAt = scope.nanoTime();
    Session session = new Session(api, key, createSession(key));
    long token;
    try {
      token = store.transact(List.of(Map.of("Verb", "lock", "Key", key, "Session", session.id)));
    } catch (RuntimeException e) {
      try {
        session.release();
      } catch (RuntimeException alsoFailed) {
        // The session expires.
      }
      throw e;
    }
    if (token == 0) {
      session.destroy();
      pause(waitNanos); // another client was faster, or the lock delay is not over
      return null;
    }
    return RenewedGrant.start(scope, name, token, sentAt, lease(), session);
  }

  /**
   * Returns for how long a holder relies on a renewal, which is also the lock delay. Consul can end
   * a session at any moment, for example when its agent leaves the cluster, and then only the lock
   * delay keeps the next holder out.
   */
  private Duration lease() {
    return Collections.min(List.of(scope.options().timeToLive(), MAX_LOCK_DELAY));
  }

  private static String holder(ConsulApi.Response state) {
    return KvStore.entries(state).stream()
        .findFirst()
        .map(entry -> entry.get("Session").text())
        .orElse("");
  }

  /** Creates a session without health checks, so that a failed check does not end it. */
  private String createSession(String key) {
    Duration timeToLive = scope.options().timeToLive();
    ConsulApi.Response response =
        api.put(
            "session/create",
            Map.of(
                "Name",
                key,
                "TTL",
                timeToLive.toMillis() + "ms",
                "Behavior",
                "delete",
                "LockDelay",
                lease().toMillis() + "ms",
                "Checks",
                List.of(),
                "NodeChecks",
                List.of()));
    if (response.status() != 200 && response.text().contains("Session TTL")) {
      throw new IllegalArgumentException(
          "timeToLive="
              + timeToLive
              + " is rejected by "
              + api
              + "; raise it, or lower session_ttl_min: "
              + response.text());
    }
    return response.json().get("ID").text();
  }

  private record Session(ConsulApi api, String key, String id) implements RenewedGrant.Requests {
    /**
     * Renews the session, and verifies that it still holds the key, because an operator may have
     * deleted the key.
     */
    @Override
    public boolean renew() {
      ConsulApi.Response response = api.put("session/renew/" + id, Map.of());
      return response.status() != 404
          && !response.json().items().isEmpty()
          && holder(api.get("kv/" + key + "?consistent")).equals(id);
    }

    /**
     * Deletes the key first, because destroying a session that still holds the key starts the lock
     * delay.
     */
    @Override
    public void release() {
      Object delete =
          List.of(
              Map.of("KV", Map.of("Verb", "check-session", "Key", key, "Session", id)),
              Map.of("KV", Map.of("Verb", "delete", "Key", key)));
      ConsulApi.Response response = api.cleanUp("txn", delete);
      if (response.status() != 200 && response.status() != 409) {
        throw response.failure();
      }
      destroy();
    }

    void destroy() {
      api.cleanUp("session/destroy/" + id, Map.of()).ok();
    }
  }
}
