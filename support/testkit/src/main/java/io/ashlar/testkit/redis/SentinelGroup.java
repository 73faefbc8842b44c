package io.ashlar.testkit.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** A primary, a replica and a Sentinel, for tests of a planned failover. Used by one thread. */
public final class SentinelGroup implements AutoCloseable {
  /** How long a client may take to follow an announcement, for each Sentinel that it must ask. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final int REQUIRED_WRITES = 100;

  /** The rights that Sentinel's documentation recommends for the user of an application. */
  private static final String APPLICATION_RIGHTS =
      "-@all +auth +client|getname +client|id +client|setname +command +hello +ping +role"
          + " +sentinel|get-master-addr-by-name +sentinel|master +sentinel|myid +sentinel|replicas"
          + " +sentinel|sentinels";

  private final RedisServer primary = RedisServer.startOrSkip();
  private final RedisServer replica =
      RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(primary.port()));
  private final RedisServer sentinel;

  /** The Sentinels in the order in which clients ask them. */
  private final List<RedisServer> sentinels = new ArrayList<>();

  private SentinelGroup() {
    Resp.await(replica, "INFO replication", "master_link_status:up");
    sentinel = RedisServer.startSentinel(primary);
    sentinels.add(sentinel);
    Resp.await(sentinel, "SENTINEL REPLICAS main", "master-link-status ok");
  }

  /**
   * Starts the servers, or skips the test if no server can run on this machine.
   *
   * @return the group, once Sentinel knows the replica
   */
  public static SentinelGroup startOrSkip() {
    return new SentinelGroup();
  }

  /** {@return the address for clients, which begins with {@code redis-sentinel://}} */
  public String uri() {
    return sentinels.stream()
        .map(each -> "127.0.0.1:" + each.port())
        .collect(Collectors.joining(",", "redis-sentinel://", "/0#main"));
  }

  /**
   * Starts another Sentinel, which comes first in {@link #uri} and takes no part in the failover.
   *
   * @return the new Sentinel, which a test may suspend
   */
  public RedisServer addSentinel() {
    RedisServer added = RedisServer.startSentinel(primary);
    sentinels.addFirst(added);
    // Without a quorum, a busy machine cannot cause a failover.
    sentinels.forEach(each -> Resp.await(each, "SENTINEL SET main quorum 99", "OK"));
    return added;
  }

  /**
   * Starts a Sentinel that comes first in {@link #uri} and names the replica, as one does that has
   * missed a failover.
   */
  public void addStaleSentinel() {
    sentinels.addFirst(RedisServer.startSentinel(replica));
  }

  /**
   * Gives each Sentinel a user with only the rights that its documentation recommends for
   * applications. Needs Redis 7 or newer.
   *
   * @param name the user's name
   * @param password the user's password
   * @param furtherRights rules of {@code ACL SETUSER} that follow the recommended ones
   */
  public void addApplicationUser(String name, String password, String... furtherRights) {
    String rights = (APPLICATION_RIGHTS + " " + String.join(" ", furtherRights)).strip();
    String command = "ACL SETUSER " + name + " on >" + password + " " + rights;
    sentinels.forEach(each -> Resp.await(each, command, "OK"));
  }

  /** {@return the first primary} */
  public RedisServer primary() {
    return primary;
  }

  /** {@return the server that {@link #failOverDuring} promotes} */
  public RedisServer replica() {
    return replica;
  }

  /**
   * Runs {@code SENTINEL FAILOVER} while a client writes. Call it once.
   *
   * @param write makes the write with a given number, and returns whether it was acknowledged
   * @return the numbers of a hundred acknowledged writes, the first ones that began more than a
   *     second for each Sentinel after the new primary was named
   */
  public List<Integer> failOverDuring(IntPredicate write) {
    boolean _ = write.test(0);
    return failOver(write, new ArrayList<>());
  }

  /**
   * Pauses the primary's writes, and then runs {@code SENTINEL FAILOVER} while a client writes.
   * Call it once, instead of {@link #failOverDuring}. Needs Redis 6.2 or newer.
   *
   * @param write as for {@link #failOverDuring}
   * @return the numbers of all acknowledged writes, from before the pause to after the failover
   */
  public List<Integer> pauseAndFailOverDuring(IntPredicate write) {
    List<Integer> acknowledged = new ArrayList<>();
    if (write.test(0)) {
      acknowledged.add(0);
    }
    Resp.await(primary, "CLIENT PAUSE 30000 WRITE", "OK");
    List<Integer> _ = failOver(write, acknowledged);
    return acknowledged;
  }

  /**
   * Adds each acknowledged write to a list, and returns those that began after the grace period.
   */
  private List<Integer> failOver(IntPredicate write, List<Integer> acknowledged) {
    Resp.await(sentinel, "SENTINEL FAILOVER main", "OK");
    long limit = System.nanoTime() + RedisServer.TIME_LIMIT.toNanos();
    String port = Integer.toString(replica.port());
    int number = 1;
    for (; !Resp.call(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME main").contains(port); number++) {
      requireTimeLeft(limit);
      if (write.test(number)) {
        acknowledged.add(number);
      }
    }
    long graceEnd = System.nanoTime() + GRACE.toNanos() * sentinels.size();
    List<Integer> late = new ArrayList<>();
    for (; late.size() < REQUIRED_WRITES; number++) {
      requireTimeLeft(limit);
      boolean isLate = System.nanoTime() - graceEnd > 0;
      if (write.test(number)) {
        acknowledged.add(number);
        if (isLate) {
          late.add(number);
        }
      }
    }
    return late;
  }

  private static void requireTimeLeft(long limit) {
    if (System.nanoTime() - limit > 0) {
      throw new AssertionError("the writes have not resumed within " + RedisServer.TIME_LIMIT);
    }
  }

  /** Kills the servers and deletes their files. */
  @Override
  public void close() {
    sentinels.forEach(RedisServer::close);
    List.of(replica, primary).forEach(RedisServer::close);
  }
}
