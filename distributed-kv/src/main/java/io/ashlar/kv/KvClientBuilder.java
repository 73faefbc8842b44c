package io.ashlar.kv;

import io.ashlar.network.Cluster;

/** Builds a {@link KvClient}. All options have defaults. Not thread-safe. */
public final class KvClientBuilder extends KvStoreBuilder<KvClientBuilder> {
  KvClientBuilder(Cluster cluster) {
    super(cluster, null);
    if (!cluster.isClient()) {
      throw new IllegalArgumentException(cluster + " describes a member: use Cluster.ofClient");
    }
  }

  @Override
  KvClientBuilder self() {
    return this;
  }

  /**
   * Starts the client. It accepts calls immediately, see {@link #startupWait}.
   *
   * @return the client, which must be closed
   * @throws IllegalArgumentException if the transport has several threads
   */
  public KvClient build() {
    return new KvClient(settings(null));
  }
}
