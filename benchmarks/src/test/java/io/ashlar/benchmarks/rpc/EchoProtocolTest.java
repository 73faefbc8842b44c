package io.ashlar.benchmarks.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("server")
class EchoProtocolTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "grpc", "grpc-direct", "http", "tcp"})
  void everyLibraryReturnsThePayload(String library) throws IOException {
    byte[] payload = new byte[64 << 10];
    new Random(1).nextBytes(payload);
    int port = FreePorts.next();
    EchoProtocol protocol = EchoProtocol.of(library);

    Closeable server = protocol.serve(port);
    try (server;
        EchoProtocol.Client client = protocol.connect(port, payload)) {
      assertThat(client.call()).isEqualTo(ByteBuffer.wrap(payload));
      assertThat(client.callAsync().join()).isEqualTo(ByteBuffer.wrap(payload));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "grpc"})
  void everyLibraryEchoesAndStreamsOverTls(String library) throws Exception {
    byte[] payload = new byte[200_000];
    new Random(1).nextBytes(payload);
    int port = FreePorts.next();
    Identity identity = Identity.create();
    StreamingProtocol protocol = (StreamingProtocol) EchoProtocol.of(library);
    Closeable server = protocol.serve(port, identity);
    try (server;
        StreamingProtocol.StreamingClient client = protocol.connect(port, payload, identity)) {
      assertThat(client.call()).isEqualTo(ByteBuffer.wrap(payload));
      assertThat(client.download()).isEqualTo((long) StreamingProtocol.MESSAGES * payload.length);
    }
  }
}
