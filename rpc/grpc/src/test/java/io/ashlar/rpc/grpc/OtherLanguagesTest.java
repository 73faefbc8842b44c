package io.ashlar.rpc.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import io.ashlar.rpc.RpcServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs that we did not write call the adapter through Ashlar's proxy. Each is skipped if it is
 * not installed.
 */
@Tag("long")
@Timeout(180)
class OtherLanguagesTest {
  @TempDir Path folder;
  private RpcServer server;
  private ReverseProxy proxy;
  private String address;

  @BeforeEach
  void start() throws IOException {
    server =
        RpcServer.builder()
            .service(Samples.Types.class, new Samples.Handler())
            .service(
                GrpcExampleTest.Stock.class,
                (name, count) -> new GrpcExampleTest.Item(name, 9 - count))
            .build();
    GrpcServer grpc = GrpcServer.builder(server).build();
    grpc.writeProtoFiles(folder);
    proxy =
        ReverseProxy.start(
            ProxyConfig.parse(
                "test",
                """
                warmUp: 0s
                listen: 127.0.0.1:0
                admin: 127.0.0.1:0
                clusters: {grpc: {protocol: http2, endpoints: ["127.0.0.1:%d"]}}
                routes: [{cluster: grpc}]
                """
                    .formatted(grpc.port())));
    address = "127.0.0.1:" + proxy.address().getPort();
  }

  @AfterEach
  void stop() {
    proxy.close();
    server.close();
  }

  @Test
  void protocAcceptsTheExportedFiles() throws Exception {
    assertThat(run("", "protoc", "--python_out=.", "demo/services.proto", "shop/services.proto"))
        .isEmpty();
  }

  @Test
  void grpcurlCallsEveryTypeAndStream() throws Exception {
    assertThat(grpcurl("shop.Stock/take", "{\"name\": \"nut\", \"count\": 2}"))
        .isEqualToIgnoringWhitespace("{\"name\": \"nut\", \"left\": 7}");
    String sample = grpcurl("demo.Types/sample", "{}");
    assertThat(grpcurl("demo.Types/isSample", "{\"value\": " + sample + "}")).contains("true");
    assertThat(grpcurl("demo.Types/count", "{\"limit\": 2}")).contains("\"1\"", "\"2\"");
    assertThat(
            grpcurl(
                "demo.Types/join",
                "{\"separator\": \"-\"} {\"stream_item\": \"a\"} {\"stream_item\": \"b\"}"))
        .contains("a-b");
    assertThat(grpcurl("demo.Types/echo", "{\"content\": \"AQI=\"}")).contains("AQI=");
  }

  /** JavaScript rounds large numbers in JSON, so the id shows that none is sent as one. */
  @Test
  void nodeCallsEveryTypeAndStream() throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of(System.getenv().getOrDefault("NODE_PATH", ""), "@grpc")),
        "NODE_PATH lacks @grpc/grpc-js and @grpc/proto-loader");

    assertThat(
            run(Files.readString(Path.of("src/test/resources/client.js")), "node", "-", address)
                .lines())
        .containsExactly("1234567890123456789", "true", "1,2", "a-b", "hello", "5 on purpose");
  }

  private String grpcurl(String method, String requests) throws Exception {
    return run(requests, "grpcurl", "-plaintext", "-d", "@", address, method);
  }

  private String run(String input, String... command) throws Exception {
    Process process;
    try {
      process =
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectInput(Files.writeString(folder.resolve("input"), input).toFile())
              .start();
    } catch (IOException e) {
      return Assumptions.abort(command[0] + " is not installed");
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
