package io.ashlar.coordination.engine;

import io.ashlar.coordination.ConfigOptions;
import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.IdGenerator;
import io.ashlar.coordination.IdOptions;
import io.ashlar.coordination.ServiceRegistry;

/** All four services on one backend. */
public final class Services extends Locks implements Coordinator {
  private final Store store;
  private final Registry registry;

  /** Creates a coordinator that owns its scope. */
  public Services(Scope scope, LockBackend locks, Store store, Directory directory) {
    super(scope, locks, store);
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
}
