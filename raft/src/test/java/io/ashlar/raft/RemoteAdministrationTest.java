package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.TcpTransport;
import io.ashlar.network.Transport;
import io.ashlar.testkit.process.FreePorts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Administration by a client that only some members admit. */
class RemoteAdministrationTest {
  @TempDir Path directory;

  /** Returns a transport on which every accepted connection seems to come from another machine. */
  private static Transport remote(Transport real) {
    return proxy(
        Transport.class,
        (self, method, arguments) -> {
          if (method.getName().equals("listen")
              && arguments[1] instanceof HandlerFactory handlers) {
            arguments[1] = (HandlerFactory) connection -> handlers.create(remote(connection));
          }
          return method.invoke(real, arguments);
        });
  }

  private static Connection remote(Connection real) {
    return proxy(
        Connection.class,
        (self, method, arguments) ->
            method.getName().equals("remoteAddress")
                ? InetSocketAddress.createUnresolved("elsewhere", 1)
                : method.invoke(real, arguments));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void administrationWorksOnTheMachineOfAFollower() {
    try (Transport tcp = TcpTransport.builder().build();
        TestCluster cluster = new TestCluster(directory, "far", "near");
        RaftClient operator = RaftClient.connect(Cluster.ofClient(cluster.members()))) {
      cluster.start("far", options -> options.serveClients().transport(remote(tcp)));
      cluster.start("near", RaftNodeBuilder::serveClients).client().transferLeadership("far");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              operator.describe().contains("near follows far")
                  && operator.describe().contains("is connected: far"));

      assertThat(operator.backup(directory.resolve("backup"))).isPositive();
      operator.changeAsync(MembershipChange.addLearner("new=localhost:" + FreePorts.next())).join();

      assertThat(operator.members()).hasSize(3);
    }
  }
}
