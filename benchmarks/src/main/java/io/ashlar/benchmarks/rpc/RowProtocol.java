package io.ashlar.benchmarks.rpc;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** A service that returns many small records, and its client, on one loopback connection. */
interface RowProtocol {
  /** The result of each call. The servers convert these records every time. */
  List<Row> ROWS =
      IntStream.rangeClosed(1, RowsBenchmark.ROWS)
          .mapToObj(i -> new Row(i, "Customer " + i, "customer" + i + "@example.org", true))
          .toList();

  /** A record of about 50 bytes. */
  record Row(int id, String name, String email, boolean active) {}

  static RowProtocol of(String library) {
    return switch (library) {
      case "ashlar" -> new AshlarRows();
      case "ashlar-grpc" -> new AdapterRows();
      case "grpc" -> new GrpcRows();
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  Closeable serve(int port) throws IOException;

  Client connect(int port);

  /** Each method decodes all rows, and returns the total length of their strings. */
  interface Client extends Closeable {
    /** Gets the rows in one message. */
    long list();

    /** Gets the rows in a stream, with one message for each. */
    long stream();
  }
}
