package io.ashlar.testkit.redis;

import io.ashlar.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A Redis Cluster of two shards, each with a primary and a replica, for tests of its planned
 * maintenance. Shard 0 begins with the lower half of the hash slots. Used by one thread.
 */
public final class RedisCluster implements AutoCloseable {
  private static final int SLOTS = 16_384;

  /** The primaries of shards 0 and 1, followed by their replicas. */
  private final List<RedisServer> servers = new ArrayList<>();

  private final int[] shardOfSlot = IntStream.range(0, SLOTS).map(s -> 2 * s / SLOTS).toArray();

  /** The servers that have won an election. */
  private final Set<RedisServer> elected = new HashSet<>();

  private RedisCluster() {}

  /**
   * Starts the servers, or skips the test if no server can run on this machine.
   *
   * @return the cluster, once all slots are served and the replicas are connected
   */
  public static RedisCluster startOrSkip() {
    RedisCluster cluster = new RedisCluster();
    try {
      cluster.form();
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private void form() {
    for (int i = 0; i < 4; i++) {
      // The node timeout keeps a busy machine from causing a failover.
      RedisServer server =
          RedisServer.startOrSkip("--cluster-enabled", "yes", "--cluster-node-timeout", "30000");
      servers.add(server);
      run(server, "CLUSTER SET-CONFIG-EPOCH " + (i + 1));
      if (i < 2) {
        run(server, "CLUSTER ADDSLOTS " + numbers(i * SLOTS / 2, (i + 1) * SLOTS / 2));
      }
      servers.subList(0, i).forEach(known -> run(server, "CLUSTER MEET 127.0.0.1 " + known.port()));
    }
    for (int shard = 0; shard < 2; shard++) {
      Resp.await(replica(shard), "CLUSTER REPLICATE " + id(primary(shard)), "OK");
    }
    awaitAgreement();
  }

  private static String numbers(int from, int to) {
    return IntStream.range(from, to).mapToObj(Integer::toString).collect(Collectors.joining(" "));
  }

  /** Waits until the replicas follow their primaries, and all servers know these roles. */
  private void awaitAgreement() {
    for (int shard = 0; shard < 2; shard++) {
      Resp.await(replica(shard), "INFO replication", "master_link_status:up");
      for (RedisServer server : servers) {
        Resp.await(server, "CLUSTER REPLICAS " + id(primary(shard)), id(replica(shard)));
        Resp.await(server, "CLUSTER INFO", "cluster_state:ok");
      }
    }
    awaitSameOwners();
  }

  /** {@return all four servers} */
  public List<RedisServer> servers() {
    return List.copyOf(servers);
  }

  /**
   * {@return the current primary of a shard}
   *
   * @param shard 0 or 1
   */
  public RedisServer primary(int shard) {
    return servers.get(shard);
  }

  private RedisServer replica(int shard) {
    return servers.get(2 + shard);
  }

  /**
   * Moves a slot to the other shard with the commands of {@code redis-cli --cluster reshard}.
   *
   * @param slot the hash slot
   * @param meanwhile runs while the slot is being migrated, both before and after its keys move
   */
  public void move(int slot, Runnable meanwhile) {
    RedisServer source = primary(shardOfSlot[slot]);
    RedisServer target = primary(1 - shardOfSlot[slot]);
    String setSlot = "CLUSTER SETSLOT " + slot;
    run(target, setSlot + " IMPORTING " + id(source));
    run(source, setSlot + " MIGRATING " + id(target));
    meanwhile.run();
    String listKeys = "CLUSTER GETKEYSINSLOT " + slot + " 10";
    String migrate = "MIGRATE 127.0.0.1 " + target.port() + " \"\" 0 30000 KEYS ";
    List<String> keys = Resp.call(source, listKeys);
    while (!keys.isEmpty()) {
      run(source, migrate + String.join(" ", keys));
      keys = Resp.call(source, listKeys);
    }
    meanwhile.run();
    run(target, setSlot + " NODE " + id(target));
    run(source, setSlot + " NODE " + id(target));
    shardOfSlot[slot] = 1 - shardOfSlot[slot];
    awaitSameOwners();
  }

  /**
   * An operator's next step must not overtake the gossip about the last one. A replica that is
   * promoted before it knows the latest epoch can lose its slots again.
   */
  private void awaitSameOwners() {
    Eventually.eventually(() -> {
      List<List<String>> views = servers.stream().map(RedisCluster::owners).distinct().toList();
      if (views.size() > 1) {
        throw new AssertionError("the servers disagree about the slots' owners: " + views);
      }
    });
  }

  /** Returns the epoch and the slots of each primary, as one server knows them. */
  private static List<String> owners(RedisServer server) {
    return Resp.call(server, "CLUSTER NODES")
        .getFirst()
        .lines()
        .map(line -> line.split(" ", 9))
        .filter(fields -> fields.length == 9)
        .map(fields -> fields[0] + " " + fields[6] + " " + fields[8])
        .sorted()
        .toList();
  }

  /**
   * Promotes the replica of a shard with {@code CLUSTER FAILOVER}, which loses no write.
   *
   * <p>Redis lets a server begin only one election within four node timeouts, which are two minutes
   * here. A shard can therefore fail over and back, but a third failover is likely to time out.
   *
   * @param shard 0 or 1
   */
  public void failOver(int shard) {
    RedisServer promoted = replica(shard);
    // Redis gives up a failover after five seconds, which a busy machine can exceed.
    Eventually.eventually(() -> {
      if (!Resp.call(promoted, "ROLE").getFirst().equals("master")) {
        List<String> _ = Resp.call(promoted, "CLUSTER FAILOVER");
      }
      awaitDemotion(primary(shard));
    });
    elected.add(promoted);
    Collections.swap(servers, shard, 2 + shard);
    awaitAgreement();
  }

  private static void awaitDemotion(RedisServer server) {
    Eventually.eventually(
        Duration.ofSeconds(6),
        () -> {
          if (Resp.call(server, "ROLE").getFirst().equals("master")) {
            throw new AssertionError(server + " is still a primary");
          }
        });
  }

  /**
   * Runs moves and failovers in a random order, and at least one of each. No server is promoted
   * twice, for the reason that {@link #failOver} gives.
   *
   * @param random chooses the order, the slots and the shards
   * @param steps the number of moves and failovers together, at least 2
   * @param slots the slots that may move
   * @param meanwhile runs during each move and after each step, for example to await some traffic
   */
  public void maintain(RandomGenerator random, int steps, List<Integer> slots, Runnable meanwhile) {
    int surelyAMove = random.nextInt(steps);
    int surelyAFailover = (surelyAMove + random.nextInt(1, steps)) % steps;
    for (int step = 0; step < steps; step++) {
      int slot = slots.get(random.nextInt(slots.size()));
      boolean prefersMove =
          step == surelyAMove || (step != surelyAFailover && random.nextBoolean());
      if (prefersMove || elected.contains(replica(shardOfSlot[slot]))) {
        move(slot, meanwhile);
      } else {
        failOver(shardOfSlot[slot]);
      }
      meanwhile.run();
    }
  }

  private static String id(RedisServer server) {
    return Resp.call(server, "CLUSTER MYID").getFirst();
  }

  private static void run(RedisServer server, String command) {
    String reply = Resp.call(server, command).getFirst();
    if (reply.startsWith("-")) {
      throw new AssertionError(server + " responds to " + command + " with " + reply);
    }
  }

  /** Kills the servers and deletes their files. */
  @Override
  public void close() {
    servers.forEach(RedisServer::close);
  }
}
