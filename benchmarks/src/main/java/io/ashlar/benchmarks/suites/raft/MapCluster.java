package io.ashlar.benchmarks.suites.raft;

import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.ChildJvm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The replicated map in three processes with its defaults, and an outside client. */
public final class MapCluster implements Cluster {
  private final List<ChildJvm> processes = new ArrayList<>();
  private final AtomicLong puts = new AtomicLong();
  private @Nullable ReplicatedMap map;

  /** Called by name. */
  public MapCluster() {}

  @Override
  public void start(Path folder) {
    String[] members = Ports.members();
    for (String member : members) {
      processes.add(ServingMember.start(member, members, folder, "map"));
    }
    processes.forEach(process -> process.awaitAcknowledged(1));
    map = ReplicatedMap.connect(io.ashlar.network.Cluster.ofClient(members));
  }

  @Override
  public void command(byte[] command, Callback callback) {
    Puts.report(
        Objects.requireNonNull(map).putAsync(Puts.key(puts), command).thenApply(existed -> 0L),
        callback);
  }

  @Override
  public void read(Callback callback) {
    Puts.report(
        Objects.requireNonNull(map).listAsync("key").thenApply(all -> (long) all.entries().size()),
        callback);
  }

  /** The same as for etcd: four JVMs compile at the same time. */
  @Override
  public double warmUpFactor() {
    return 1.2;
  }

  @Override
  public void close() {
    Objects.requireNonNull(map).close();
    processes.forEach(ChildJvm::close);
  }
}
