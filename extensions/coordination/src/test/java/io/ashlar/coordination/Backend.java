package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.coordination.consul.ConsulCoordinator;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.server.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Starts the real server of each backend, and connects to it. */
enum Backend {
  RAFT {
    @Override
    AutoCloseable start(int port) {
      // Nothing listens at the advertised address, so a client cannot bypass a cable that is cut.
      RaftNode node =
          RaftNode.builder(
                  Cluster.of("only", "only=127.0.0.1:1").withListenAddress("127.0.0.1:" + port))
              .inMemory()
              .stateMachine(new MapStateMachine())
              .serveClients()
              .build();
      node.awaitLeader();
      return node;
    }

    @Override
    Coordinator connect(int port, CoordinationOptions options) {
      ReplicatedMap map =
          ReplicatedMap.of(
              closedWith(
                  options,
                  RaftClient.builder(
                          Cluster.ofClient("only=127.0.0.1:" + port).withFollowReplacement())
                      .timeout(options.timeout())
                      .build()));
      return RaftCoordinator.of(map, options);
    }

    @Override
    void overwrite(int port, String key, byte[] value) {
      try (ReplicatedMap map = ReplicatedMap.connect(Cluster.ofClient("only=127.0.0.1:" + port))) {
        map.put(key, value);
      }
    }
  },

  CONSUL {
    @Override
    AutoCloseable start(int port) {
      return startConsul(port, FreePorts.next(), "", "-dev", "catalog/nodes", "Address");
    }

    @Override
    Coordinator connect(int port, CoordinationOptions options) {
      return ConsulCoordinator.builder(URI.create("http://127.0.0.1:" + port))
          .options(options)
          .build();
    }

    @Override
    void overwrite(int port, String key, byte[] value) {
      assertThat(request(port, "PUT", "kv/" + key, value)).contains("true");
    }
  };

  /** The clients that a provider does not close, by its options. */
  private static final Map<CoordinationOptions, AutoCloseable> CLIENTS = new ConcurrentHashMap<>();

  private int sharedPort;

  /** Starts an empty server. */
  abstract AutoCloseable start(int port) throws Exception;

  abstract Coordinator connect(int port, CoordinationOptions options);

  /** Writes a key as an operator does. */
  abstract void overwrite(int port, String key, byte[] value);

  /** Returns the port of a server that runs until this JVM ends. */
  synchronized int port() {
    sharedPort = sharedPort == 0 ? startShared() : sharedPort;
    return sharedPort;
  }

  int startShared() {
    int port = FreePorts.next();
    Clients.unchecked(() -> start(port));
    return port;
  }

  /** Connects, and closes the client of the backend together with the result. */
  Coordinator open(int port, CoordinationOptions options) {
    CoordinationOptions unique = options.withName(options.name());
    Coordinator provider = connect(port, unique);
    AutoCloseable client = CLIENTS.remove(unique);
    if (client != null) {
      provider.onClose(() -> Clients.close(client));
    }
    return provider;
  }

  private static <T extends AutoCloseable> T closedWith(CoordinationOptions options, T client) {
    CLIENTS.put(options, client);
    return client;
  }

  /** Starts an agent, and waits until the response to a path contains a text. */
  static ServerProcess startConsul(
      int port, int gossipPort, String settings, String mode, String path, String text) {
    Assumptions.assumeTrue(
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "consul"))),
        "consul is not installed: put version 1.7 or newer on the PATH");
    String all =
        "session_ttl_min=\"1s\" disable_update_check=true ports { http=%d server=%d serf_lan=%d serf_wan=-1 dns=-1 grpc=-1 } %s"
            .formatted(port, FreePorts.next(), gossipPort, settings);
    return ServerProcess.start(
        new ServerProcess.Launch(
            List.of("consul", "agent", mode, "-log-level", "warn", "-hcl", all),
            ServerProcess.C_LOCALE,
            Clients.unchecked(() -> Files.createTempDirectory("consul")),
            () -> request(port, "GET", path, new byte[0]).contains(text),
            Duration.ofMinutes(1),
            "KILL"));
  }

  /** Returns the body of a response of Consul, or nothing. */
  static String request(int port, String method, String path, byte[] body) {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + path))
              .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
              .build();
      return Http.CLIENT.send(request, HttpResponse.BodyHandlers.ofString()).body();
    } catch (IOException | InterruptedException e) {
      return "";
    }
  }

  private static final class Http {
    static final HttpClient CLIENT =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }
}
