package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownTestNames;
import io.ashlar.conventions.NettyLeaks;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Servers fail while clients send idempotent requests, and no client sees an error. The numbers of
 * requests are printed; {@code docs/design.md} has those of one build.
 */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class FaultsTest {
  private static final int CLIENTS = 16;
  private static final int RESPONSES =
      Integer.getInteger("ashlar.requests", Tier.select(200, 1_000, 100_000));
  private static final int RELOADS = Tier.select(20, 100, 500);

  private static final Origin.Handler OK =
      (request, out) -> {
        out.write(BackEnd.RESPONSE.getBytes(ISO_8859_1));
        return true;
      };

  private final List<ChildJvm> processes = new ArrayList<>();

  @AfterEach
  void endProcesses() {
    processes.forEach(ChildJvm::close);
  }

  /** Starts a proxy in front of three processes. */
  private ReverseProxy proxyOfProcesses(String clusterOptions) throws IOException {
    for (int i = 0; i < 3; i++) {
      processes.add(ChildJvm.builder(BackEnd.class).jvmArguments("-Xmx64m").start());
    }
    int[] ports =
        processes.stream()
            .mapToInt(process -> Integer.parseInt(process.awaitAcknowledged(1).get(0)))
            .toArray();
    return ReverseProxy.start(Proxies.config("", clusterOptions, ports));
  }

  private static void assertNoErrors(String fault, Clients clients) {
    System.out.printf(
        "%s: %d requests, %d errors%n", fault, clients.responses(), clients.errors.size());
    assertThat(clients.errors).isEmpty();
  }

  @Test
  void killOfOneOfThreeServers() throws Exception {
    try (ReverseProxy proxy = proxyOfProcesses("");
        Clients clients = new Clients(CLIENTS, proxy.address())) {
      clients.awaitResponses(RESPONSES);

      processes.get(0).kill();

      clients.awaitResponses(RESPONSES);
      assertNoErrors("kill -9 of one of three servers", clients);
    }
  }

  @Test
  void suspensionOfOneOfThreeServers() throws Exception {
    try (ReverseProxy proxy = proxyOfProcesses("    responseTimeout: 1s\n");
        Clients clients = new Clients(CLIENTS, proxy.address())) {
      clients.awaitResponses(RESPONSES);

      signal("-STOP", processes.get(1));
      clients.awaitResponses(RESPONSES);
      signal("-CONT", processes.get(1));

      clients.awaitResponses(RESPONSES);
      assertNoErrors("suspension of one of three servers", clients);
    }
  }

  private static void signal(String name, ChildJvm process) throws Exception {
    Process kill = new ProcessBuilder("kill", name, Long.toString(process.pid())).start();
    assertThat(kill.waitFor()).isZero();
  }

  @Test
  void rollingRestartOfAllServers() throws Exception {
    Origin[] servers = {
      new Origin(FreePorts.next(), OK),
      new Origin(FreePorts.next(), OK),
      new Origin(FreePorts.next(), OK)
    };
    try (ReverseProxy proxy = Proxies.of(servers);
        Clients clients = new Clients(CLIENTS, proxy.address())) {
      for (int i = 0; i < servers.length; i++) {
        clients.awaitResponses(RESPONSES / 3);
        int port = servers[i].port();
        servers[i].stop();
        clients.awaitResponses(RESPONSES / 3);
        servers[i] = new Origin(port, OK);
      }
      clients.awaitResponses(RESPONSES / 3);
      assertNoErrors("rolling restart of three servers", clients);
    } finally {
      for (Origin server : servers) {
        server.close();
      }
    }
  }

  /** The server does not announce that it closes a connection. */
  @Test
  void connectionsThatEndAfterAFewResponses() throws Exception {
    Random random = new Random(33);
    Origin.Handler closing =
        (request, out) -> {
          OK.respond(request, out);
          return random.nextInt(5) > 0;
        };
    try (Origin first = new Origin(closing);
        Origin second = new Origin(closing);
        ReverseProxy proxy = Proxies.of(first, second);
        Clients clients = new Clients(CLIENTS, proxy.address())) {
      clients.awaitResponses(RESPONSES);
      assertNoErrors("connections that end after a few responses", clients);
    }
  }

  /** Each change adds or removes a server. */
  @Test
  void frequentChangesOfTheConfiguration() throws Exception {
    try (Origin first = new Origin(OK);
        Origin second = new Origin(OK);
        Origin third = new Origin(OK);
        ReverseProxy proxy = Proxies.of(first, second, third);
        Clients clients = new Clients(CLIENTS, proxy.address())) {
      for (int i = 0; i < RELOADS; i++) {
        assertThat(proxy.reload(Proxies.config("", "", first, i % 2 == 0 ? second : third)))
            .isNotEmpty();
        clients.awaitResponses(RESPONSES / RELOADS);
      }
      assertNoErrors(RELOADS + " changes of the configuration", clients);
    }
  }

  @Test
  void pageNamesTestsThatExist() {
    MarkdownTestNames.assertExist("docs/design.md", "src/test/java");
  }
}
