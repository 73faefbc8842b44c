package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.IdGenerator;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.SnowflakeId;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A generator whose lease is renewed in the background. */
public final class LeasedIds implements IdGenerator {
  private static final Logger LOG = LoggerFactory.getLogger(LeasedIds.class);

  private final Scope scope;
  private final String name;
  private final WorkerLease lease;
  private final Snowflake snowflake;
  private final Outage outage;
  private final Future<?> renewals;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private LeasedIds(Scope scope, String name, WorkerLease lease, IdOptions options) {
    this.scope = scope;
    this.name = name;
    this.lease = lease;
    this.snowflake = new Snowflake(lease, options);
    this.outage = new Outage(scope, "the renewal of the ids " + name);
    this.renewals = scope.workers().repeat(this::renew, scope.options().timeToLive().toNanos() / 4);
  }

  /** Leases a worker number. */
  public static IdGenerator open(Scope scope, Registers registers, String name, IdOptions options) {
    scope.requireOpen();
    Instant now = options.clock().instant();
    if (options.epoch().isAfter(now)) {
      throw new IllegalArgumentException("epoch=" + options.epoch() + ", must be before " + now);
    }
    // Throws if the epoch is so old that the current time does not fit into an id.
    SnowflakeId.compose(Duration.between(options.epoch(), now).toMillis(), 0, 0);
    String prefix = scope.key("ids", Names.require("name", name), "");
    WorkerLease lease = new WorkerLease(registers, prefix, options, scope.options().timeToLive());
    try {
      lease.checkEpoch();
      lease.renew();
    } catch (UnknownUpdateOutcomeException e) {
      throw new BackendUnavailableException("no worker number was leased: " + e.getMessage(), e);
    }
    LeasedIds ids = new LeasedIds(scope, name, lease, options);
    scope.add(ids, ids::close);
    return ids;
  }

  private void renew() {
    try {
      snowflake.renew();
      outage.end();
    } catch (Throwable e) {
      outage.record(e);
    }
  }

  @Override
  public long next() {
    return snowflake.next();
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      snowflake.stop();
      outage.close();
      renewals.cancel(false);
      scope.cleanUp(() -> {
        try {
          snowflake.close();
        } catch (RuntimeException e) {
          LOG.warn(
              "{}: the worker number of {} was not freed and will expire: {}",
              scope,
              name,
              e.toString());
        }
      });
      scope.remove(this);
    }
  }

  @Override
  public String toString() {
    WorkerLease.Range range = lease.range();
    return "the ids "
        + name
        + " have worker "
        + range.worker()
        + " until "
        + Instant.ofEpochMilli(range.limit());
  }
}
