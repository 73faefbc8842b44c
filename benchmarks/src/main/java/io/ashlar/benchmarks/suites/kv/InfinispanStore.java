package io.ashlar.benchmarks.suites.kv;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.infinispan.AdvancedCache;
import org.infinispan.configuration.cache.CacheMode;
import org.infinispan.configuration.cache.ConfigurationBuilder;
import org.infinispan.configuration.global.GlobalConfigurationBuilder;
import org.infinispan.context.Flag;
import org.infinispan.manager.DefaultCacheManager;
import org.infinispan.manager.EmbeddedCacheManager;
import org.jspecify.annotations.Nullable;

/**
 * Infinispan with three owners: a write is acknowledged by all of them, and a read returns the copy
 * of this node without asking another one. Old values are not returned, and nothing is counted.
 */
public final class InfinispanStore implements StoreSystem {
  private static final String CACHE = "entries";
  private static final long POLL_NANOS = 1_000_000;

  /** Called by name. */
  public InfinispanStore() {}

  @Override
  public StoreNode start(int index, List<Integer> ports) {
    GlobalConfigurationBuilder global = GlobalConfigurationBuilder.defaultClusteredBuilder();
    global
        .transport()
        .clusterName("bench-" + ports.get(0))
        .nodeName("node-" + index)
        .addProperty("configurationFile", "default-configs/default-jgroups-tcp.xml");
    global.jmx().disable();
    ConfigurationBuilder cache = new ConfigurationBuilder();
    cache.clustering().cacheMode(CacheMode.DIST_SYNC).hash().numOwners(ports.size());
    cache.statistics().disable();
    EmbeddedCacheManager manager = new DefaultCacheManager(global.build());
    manager.defineConfiguration(CACHE, cache.build());
    AdvancedCache<byte[], byte[]> entries =
        manager.<byte[], byte[]>getCache(CACHE).getAdvancedCache();
    return new Node(manager, entries, entries.withFlags(Flag.IGNORE_RETURN_VALUES), ports.size());
  }

  /**
   * A node.
   *
   * @param manager the node
   * @param reading the cache with all entries
   * @param writing the same cache, which returns no old values
   * @param size how many nodes there will be
   */
  private record Node(
      EmbeddedCacheManager manager,
      AdvancedCache<byte[], byte[]> reading,
      AdvancedCache<byte[], byte[]> writing,
      int size)
      implements StoreNode {
    @Override
    public void awaitAll() {
      while (reading.getDistributionManager().getCacheTopology().getMembers().size() < size
          || reading.getDistributionManager().isRehashInProgress()) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }

    @Override
    public CompletableFuture<?> put(byte[] key, byte[] value) {
      return writing.putAsync(key, value);
    }

    @Override
    public CompletableFuture<byte @Nullable []> get(byte[] key) {
      return reading.getAsync(key);
    }

    @Override
    public void putAndWait(byte[] key, byte[] value) {
      writing.put(key, value);
    }

    @Override
    public byte @Nullable [] getAndWait(byte[] key) {
      return reading.get(key);
    }

    @Override
    public void close() {
      manager.stop();
    }
  }
}
