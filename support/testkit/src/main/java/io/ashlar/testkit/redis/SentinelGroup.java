package io.ashlar.testkit.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ashlar.testkit.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** A primary, a replica and a Sentinel, for tests of a planned failover. Used by one thread. */
public final class SentinelGroup implements AutoCloseable {
  /** How long a client may take to follow Sentinel's announcement. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final int REQUIRED_WRITES = 100;

  private final RedisServer primary = RedisServer.startOrSkip();
  private final RedisServer replica =
      RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(primary.port()));
  private final RedisServer sentinel;

  private SentinelGroup() {
    awaitReply(replica, "INFO replication", "master_link_status:up");
    sentinel = RedisServer.startSentinel(primary);
    awaitReply(sentinel, "SENTINEL REPLICAS main", "master-link-status\r\n$2\r\nok");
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
    return "redis-sentinel://127.0.0.1:" + sentinel.port() + "/0#main";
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
   *     second after Sentinel had named the new primary
   */
  public List<Integer> failOverDuring(IntPredicate write) {
    int number = 0;
    boolean unused = write.test(number++);
    awaitReply(sentinel, "SENTINEL FAILOVER main", "+OK");
    long limit = System.nanoTime() + RedisServer.TIME_LIMIT.toNanos();
    String port = Integer.toString(replica.port());
    while (!ask(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME main").contains(port)) {
      requireTimeLeft(limit);
      unused = write.test(number++);
    }
    long graceEnd = System.nanoTime() + GRACE.toNanos();
    List<Integer> acknowledged = new ArrayList<>();
    for (; acknowledged.size() < REQUIRED_WRITES; number++) {
      requireTimeLeft(limit);
      boolean isLate = System.nanoTime() - graceEnd > 0;
      if (write.test(number) && isLate) {
        acknowledged.add(number);
      }
    }
    return acknowledged;
  }

  private static void requireTimeLeft(long limit) {
    if (System.nanoTime() - limit > 0) {
      throw new AssertionError("the writes have not resumed within " + RedisServer.TIME_LIMIT);
    }
  }

  private static void awaitReply(RedisServer server, String command, String part) {
    Eventually.eventually(() -> {
      String reply = ask(server, command);
      if (!reply.contains(part)) {
        throw new AssertionError(server + " responds to " + command + " with " + reply);
      }
    });
  }

  private static String ask(RedisServer server, String command) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.getOutputStream().write((command + "\r\n").getBytes(US_ASCII));
      socket.setSoTimeout((int) RedisServer.TIME_LIMIT.toMillis());
      byte[] reply = new byte[8_192];
      return new String(reply, 0, Math.max(0, socket.getInputStream().read(reply)), US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the servers and deletes their files. */
  @Override
  public void close() {
    List.of(sentinel, replica, primary).forEach(RedisServer::close);
  }
}
