package io.ashlar.coordination.engine;

import io.ashlar.coordination.CoordinationException;
import io.ashlar.coordination.Registration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A registration that reports at regular intervals, which also restores a lost entry. */
final class Heartbeat implements Registration {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

  /** Even with a long lease, a lost entry must be restored within {@link Roster#GRACE}. */
  private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Scope scope;
  private final String name;
  private final Outage outage;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Future<?> beats;

  /** Serializes the requests, so that no report is sent after the deregistration. */
  private final ReentrantLock requestLock = new ReentrantLock();

  /** Guarded by {@link #requestLock}. */
  private final Directory.Presence presence;

  private volatile boolean isHealthy = true;
  private volatile boolean isRegistered;

  private Heartbeat(Scope scope, String name, Directory.Presence presence) {
    this.scope = scope;
    this.name = name;
    this.presence = presence;
    this.outage = new Outage(scope, name);
    long interval = Math.min(MAX_INTERVAL_NANOS, scope.options().timeToLive().toNanos() / 4);
    this.beats = scope.workers().repeat(this::beat, interval);
  }

  static Heartbeat start(Scope scope, String name, Directory.Presence presence) {
    Heartbeat heartbeat = new Heartbeat(scope, name, presence);
    scope.add(heartbeat, heartbeat::close);
    try {
      heartbeat.report();
    } catch (CoordinationException e) {
      heartbeat.outage.record(e);
    } catch (RuntimeException e) {
      heartbeat.close();
      throw e;
    }
    return heartbeat;
  }

  private void beat() {
    try {
      report();
    } catch (RuntimeException e) {
      outage.record(e);
    }
  }

  private void report() {
    requestLock.lock();
    boolean isOurs = false;
    try {
      isOurs = !isClosed.get() && presence.report(isHealthy);
      if (isOurs) {
        outage.end();
      } else {
        outage.record(new IllegalStateException("another process has registered the same id"));
      }
    } finally {
      isRegistered = isOurs;
      requestLock.unlock();
    }
  }

  @Override
  public void setHealthy(boolean isHealthy) {
    if (isClosed.get()) {
      throw new IllegalStateException(name + " is closed");
    }
    this.isHealthy = isHealthy;
    beat();
  }

  @Override
  public boolean isRegistered() {
    return isRegistered && !isClosed.get();
  }

  @Override
  public void close() {
    outage.close();
    if (!isClosed.getAndSet(true)) {
      beats.cancel(false);
      scope.cleanUp(this::leave);
      scope.remove(this);
    }
  }

  private void leave() {
    requestLock.lock();
    try {
      presence.leave();
    } catch (RuntimeException e) {
      LOG.warn("{}: {} was not removed and will expire: {}", scope, name, e.toString());
    } finally {
      requestLock.unlock();
    }
  }

  @Override
  public String toString() {
    return name
        + (isRegistered() ? " is active" : " is inactive")
        + (isHealthy ? "" : ", unhealthy");
  }
}
