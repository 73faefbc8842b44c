package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ProxyAppTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final List<String> responses = new ArrayList<>();

  private int run(String... arguments) {
    CommandLine command = new CommandLine(new ProxyApp(this::request));
    command.setOut(new PrintWriter(out));
    command.setErr(new PrintWriter(err));
    return command.execute(arguments);
  }

  /** Sends a request to the printed address while the proxy runs. */
  private void request() {
    Matcher address = Pattern.compile("curl http://127.0.0.1:(\\d+)/").matcher(out.toString());
    assertThat(address.find()).isTrue();
    try (Client client =
        new Client(new InetSocketAddress("127.0.0.1", Integer.parseInt(address.group(1))))) {
      responses.add(client.get("/").response());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void startsADemonstrationWithoutOptions() {
    assertThat(run()).isZero();

    assertThat(out.toString())
        .contains("proxy       http://127.0.0.1:", "admin page  http://127.0.0.1:");
    assertThat(responses.get(0)).contains("Hello from server ");
  }

  @Test
  void checksAndStartsAConfiguration(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("lb.yaml");
    try (Origin origin = Origin.of("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")) {
      Files.writeString(
          file,
          "listen: 127.0.0.1:0\nadmin: none\nwarmUp: 0s\nclusters: {a: {endpoints: [\"127.0.0.1:%d\"]}}\n"
                  .formatted(origin.port())
              + "routes: [{cluster: a}]\n");

      assertThat(run("--config", file.toString(), "--check")).isZero();
      assertThat(out.toString()).isEqualTo(file + " is valid" + System.lineSeparator());
      assertThat(run("--config", file.toString())).isZero();
      assertThat(responses.get(0)).endsWith("ok");
    }

    Files.writeString(file, "listen: here");
    assertThat(run("--config", file.toString(), "--check")).isEqualTo(1);
    assertThat(err.toString())
        .contains("lb.yaml: listen[0].address at line 1, column 9: the value is not host:port");
  }

  @Test
  void printsUsageErrorsAndTheOptionReference() {
    assertThat(run("--check")).isEqualTo(2);
    assertThat(err.toString()).contains("--check needs --config");
    assertThat(run("--reference")).isZero();
    assertThat(out.toString()).contains("| `clusters.NAME.policy` |");
  }
}
