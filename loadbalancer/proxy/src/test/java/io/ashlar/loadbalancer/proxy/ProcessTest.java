package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The proxy as a process, with a hosts file in place of the DNS. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class ProcessTest {
  @Test
  void followsNamesAndReloadsOnSighup(@TempDir Path folder) throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 app\n");
    Path output = folder.resolve("output");
    try (Origin old = Origin.named("old");
        Origin moved =
            new Origin(
                new ServerSocket(old.port(), 50, InetAddress.getByName("127.0.0.2")),
                (request, out) -> {
                  out.write(Origin.response(200, "new").getBytes(ISO_8859_1));
                  return true;
                })) {
      Path file =
          Files.writeString(
              folder.resolve("lb.yaml"),
              """
              {listen: '127.0.0.1:0', admin: none, warmUp: 0s, drainTimeout: 0s,
               clusters: {a: {endpoints: 'app:%1$d', resolveInterval: 200ms}, b: {endpoints: 'blog:%1$d', resolveInterval: 200ms}},
               routes: [{path: /blog, cluster: b}, {cluster: a}]}
              """
                  .formatted(moved.port()));
      String classPath =
          System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
      Process proxy =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-Djdk.net.hosts.file=" + hosts,
                  "-cp",
                  classPath,
                  ProxyApp.class.getName(),
                  "--config",
                  file.toString())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        Duration limit = Duration.ofSeconds(90);
        await().atMost(limit).until(() -> Files.readString(output).contains("curl"));
        InetSocketAddress address =
            new InetSocketAddress(
                "127.0.0.1",
                Integer.parseInt(
                    Files.readString(output)
                        .replaceAll("(?s).*proxy +http://127.0.0.1:(\\d+).*", "$1")));
        assertThat(Proxies.request(address, "GET /")).endsWith("old");
        assertThat(Proxies.request(address, "GET /blog"))
            .as("an unknown name affects only its cluster")
            .startsWith("HTTP/1.1 503");

        assertThat(new ProcessBuilder("kill", "-HUP", Long.toString(proxy.pid())).start().waitFor())
            .isZero();
        Files.writeString(hosts, "127.0.0.2 app\n127.0.0.1 blog\n127.0.0.2 blog\n");

        for (String[] expected :
            new String[][] {{"/", "new"}, {"/blog", "new"}, {"/blog", "old"}}) {
          await()
              .atMost(limit)
              .until(() -> Proxies.request(address, "GET " + expected[0]).endsWith(expected[1]));
        }
        assertThat(proxy.isAlive()).as("SIGHUP does not stop the process").isTrue();
      } catch (ConditionTimeoutException e) {
        throw new AssertionError("The proxy has printed:\n" + Files.readString(output), e);
      } finally {
        proxy.destroyForcibly().waitFor();
      }
    }
  }
}
