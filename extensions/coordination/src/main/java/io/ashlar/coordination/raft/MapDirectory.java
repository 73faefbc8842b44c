package io.ashlar.coordination.raft;

import io.ashlar.coordination.engine.Directory;
import io.ashlar.coordination.engine.Feed;
import io.ashlar.coordination.engine.Names;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.raft.map.Condition;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Lease;
import io.ashlar.raft.map.LeaseExpiredException;
import io.ashlar.raft.map.Operation;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Stores each instance in the replicated map, as a key with a lease. */
record MapDirectory(Scope scope, ReplicatedMap map) implements Directory {
  @Override
  public Feed<List<Instance>> watch(String service) {
    return new PrefixFeed<>(
        map,
        scope.key("services", service, ""),
        InstanceFormat::decode,
        instance -> !instance.isHealthy());
  }

  @Override
  public Presence presence(String service, Endpoint instance) {
    return new LeasedKey(scope.key("services", service, Names.escape(instance.id())), instance);
  }

  private final class LeasedKey implements Presence {
    private final String key;
    private final byte[] healthy;
    private final byte[] unhealthy;
    private @Nullable Lease lease;
    private boolean wasWritten;

    LeasedKey(String key, Endpoint instance) {
      String owner = UUID.randomUUID().toString();
      this.key = key;
      this.healthy = InstanceFormat.encode(instance, true, owner);
      this.unhealthy = InstanceFormat.encode(instance, false, owner);
    }

    @Override
    public boolean report(boolean isHealthy) {
      return MapStore.call(() -> write(isHealthy ? healthy : unhealthy));
    }

    private boolean write(byte[] value) {
      while (true) {
        if (lease == null || !lease.isAlive()) {
          lease = map.lease(scope.options().timeToLive());
        }
        Transaction write = Transaction.when();
        if (wasWritten) {
          KeyValue entry = map.entry(key);
          if (entry != null
              && !Arrays.equals(entry.value(), healthy)
              && !Arrays.equals(entry.value(), unhealthy)) {
            return false;
          } else if (entry != null
              && entry.lease() == lease.id()
              && Arrays.equals(entry.value(), value)) {
            return true;
          }
          write = Transaction.when(Condition.revisionIs(key, entry == null ? 0 : entry.revision()));
        }
        try {
          if (map.transact(write.then(Operation.put(key, value, lease))).succeeded()) {
            wasWritten = true;
            return true;
          }
        } catch (LeaseExpiredException e) {
          lease.close();
        }
      }
    }

    @Override
    public void leave() {
      if (lease != null) {
        try (Lease ending = lease) {
          // Mark a healthy instance as unhealthy before deleting it. Watchers see both changes, and
          // can therefore tell a deregistration from an expired lease.
          map.transact(
              Transaction.when(Condition.valueIs(key, healthy))
                  .then(Operation.put(key, unhealthy, ending), Operation.delete(key)));
          map.compareAndSet(key, unhealthy, null);
        }
      }
    }
  }
}
