package io.ashlar.examples.microblog.platform;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Waits;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the servers that a process needs, because processes may start in any order. */
public final class Startup {
  private static final Logger LOG = LoggerFactory.getLogger(Startup.class);

  private Startup() {}

  /**
   * Waits until this process can listen at its own host name. The DNS record of a new pod can be
   * missing at first, or still have the address of the pod's predecessor.
   */
  public static void awaitOwnName(String host) {
    await(
        "the DNS record of " + host + " to lead to this host",
        () -> {
          try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByName(host), 0));
            return true;
          }
        });
  }

  /**
   * Retries a step until it succeeds, and logs each failure. Configuration errors are not retried.
   */
  public static <T> T await(String server, Callable<T> step) {
    while (true) {
      try {
        return step.call();
      } catch (IllegalArgumentException e) {
        throw e;
      } catch (Exception e) {
        // SQLSTATE class 28 means invalid credentials, and F0000 means that the databases do not
        // match their shard map.
        if (e instanceof SQLException failure
            && String.valueOf(failure.getSQLState()).matches("28...|F0000")) {
          throw new IllegalArgumentException(
              "EXAMPLE_DATABASES must list db1, db2 and so on as at the first start, with valid credentials",
              e);
        }
        LOG.warn("waiting for {}: {}", server, Console.explain(e));
        Waits.sleep(Duration.ofMillis(500));
      }
    }
  }
}
