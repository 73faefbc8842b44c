package io.ashlar.kv;

import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.node.Machine;
import io.ashlar.kv.topology.Request;
import io.ashlar.network.Cluster;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  private Internals() {}

  public static KvRuntime runtimeOf(KvStore store) {
    return store.runtime;
  }

  public static Request.Change requestOf(ClusterChange change) {
    return change.request;
  }

  public static Cluster clusterOf(KvStoreBuilder<?> builder) {
    return builder.cluster;
  }

  public static void setMachine(KvStoreBuilder<?> builder, Machine machine) {
    builder.machine(machine);
  }
}
