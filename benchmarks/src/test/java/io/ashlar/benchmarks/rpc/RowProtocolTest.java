package io.ashlar.benchmarks.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("server")
class RowProtocolTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "ashlar-grpc", "grpc"})
  void everyLibraryDeliversAllRows(String library) throws IOException {
    long expected = AshlarRows.lengthOf(RowProtocol.ROWS.iterator());
    int port = FreePorts.next();
    RowProtocol protocol = RowProtocol.of(library);

    Closeable server = protocol.serve(port);
    try (server;
        RowProtocol.Client client = protocol.connect(port)) {
      assertThat(client.list()).isEqualTo(expected);
      assertThat(client.stream()).isEqualTo(expected);
    }
  }
}
