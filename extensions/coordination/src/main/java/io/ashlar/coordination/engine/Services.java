package io.ashlar.coordination.engine;

import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.CoordinationStats;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.DistributedLock;
import io.ashlar.coordination.IdGenerator;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.ServiceRegistry;

/** A coordinator that provides the registry, configuration, locks and ids on one backend. */
public final class Services implements Coordinator {
  private final Scope scope;
  private final Locks locks;
  private final Store store;
  private final Registry registry;

  /** Creates a coordinator that owns its scope. */
  public Services(Scope scope, LockBackend locks, Store store, Directory directory) {
    this.scope = scope;
    this.locks = new Locks(scope, locks);
    this.store = store;
    this.registry = new Registry(scope, directory);
  }

  @Override
  public ServiceRegistry registry() {
    return registry;
  }

  @Override
  public ConfigStore config(String name, ConfigOptions options) {
    scope.requireOpen();
    return WatchedConfig.open(scope, store, Names.require("name", name), options);
  }

  @Override
  public IdGenerator ids(String name, IdOptions options) {
    return LeasedIds.open(scope, store, name, options);
  }

  @Override
  public DistributedLock lock(String name) {
    return locks.lock(name);
  }

  @Override
  public String name() {
    return scope.options().name();
  }

  @Override
  public CoordinationStats stats() {
    return scope.stats();
  }

  @Override
  public String describe() {
    return scope.describe();
  }

  @Override
  public void onClose(Runnable action) {
    scope.onClose(action);
  }

  @Override
  public void close() {
    scope.close();
  }

  @Override
  public String toString() {
    return scope.toString();
  }
}
