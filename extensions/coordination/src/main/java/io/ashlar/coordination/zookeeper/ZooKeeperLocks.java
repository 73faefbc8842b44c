package io.ashlar.coordination.zookeeper;

import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.CoordinationStats;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.DistributedLock;
import io.ashlar.coordination.IdGenerator;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.LockProvider;
import io.ashlar.coordination.Reservation;
import io.ashlar.coordination.engine.LeasedIds;
import io.ashlar.coordination.engine.Locks;
import io.ashlar.coordination.engine.Scope;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;

/**
 * Locks and ids on ZooKeeper. Needs {@code curator-recipes}, on the class path: the jars of
 * ZooKeeper share packages, so they cannot be modules.
 *
 * <p>A lock is Curator's {@code InterProcessMutex} at {@code /PREFIX/locks/NAME}, granted in the
 * order of the requests. This class adds the fencing token and notifies the holder when it loses
 * the lock. The lock of a dead process ends with its <i>session</i>, so set the session timeout in
 * Curator. A holder that cannot reach ZooKeeper gives up when its lease ends, which is after two
 * thirds of the session timeout, or after the time to live if that is shorter.
 *
 * <p>If a renewal gets no response within a fifth of that lease, and at least a second, the client
 * reconnects and keeps its session. Other recipes on the same Curator client then see a brief
 * {@code SUSPENDED} state. Reconnecting takes up to two seconds, so a lock needs a lease of about
 * seven seconds to survive a silently dead connection.
 */
public final class ZooKeeperLocks implements LockProvider {
  static {
    Module own = ZooKeeperLocks.class.getModule();
    own.addReads(Objects.requireNonNull(own.getClassLoader()).getUnnamedModule());
  }

  private final Scope scope;
  private final CuratorFramework curator;
  private final Locks locks;

  private ZooKeeperLocks(CuratorFramework curator, CoordinationOptions options) {
    if (curator.getState() != CuratorFrameworkState.STARTED) {
      throw new IllegalArgumentException("curator is " + curator.getState() + ", must be started");
    }
    this.scope =
        new Scope(
            options, "ZooKeeper at " + curator.getZookeeperClient().getCurrentConnectionString());
    this.curator = curator;
    this.locks =
        new Locks(
            scope,
            new Mutexes(scope, curator, new ConnectionWatchdog(curator)),
            new Znodes(scope, curator));
  }

  /**
   * {@return locks with the default options}
   *
   * @param curator a started client, which the caller closes after the locks
   */
  public static ZooKeeperLocks of(CuratorFramework curator) {
    return of(curator, CoordinationOptions.ofDefaults());
  }

  /**
   * {@return locks with the given options}
   *
   * @param curator a started client, which the caller closes after the locks
   * @param options the options
   */
  public static ZooKeeperLocks of(CuratorFramework curator, CoordinationOptions options) {
    return new ZooKeeperLocks(curator, options);
  }

  /**
   * Leases a worker number, as {@link Coordinator#ids} does.
   *
   * @param name letters, digits and {@code . _ -}
   * @param options the epoch and the range of worker numbers
   * @return a generator
   */
  public IdGenerator ids(String name, IdOptions options) {
    return LeasedIds.open(scope, new Znodes(scope, curator), name, options);
  }

  @Override
  public DistributedLock lock(String name) {
    return locks.lock(name);
  }

  @Override
  public Optional<Reservation> tryReserve(String name, Instant end) {
    return locks.tryReserve(name, end);
  }

  @Override
  public String name() {
    return locks.name();
  }

  @Override
  public CoordinationStats stats() {
    return locks.stats();
  }

  @Override
  public String describe() {
    return locks.describe();
  }

  @Override
  public void onClose(Runnable action) {
    locks.onClose(action);
  }

  @Override
  public void close() {
    locks.close();
  }

  @Override
  public String toString() {
    return locks.toString();
  }
}
