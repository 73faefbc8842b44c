package io.ashlar.benchmarks.rpc;

import static io.ashlar.benchmarks.rpc.EchoProtocol.HOST;

import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import java.io.Closeable;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.List;

/** Ashlar's own protocol with its defaults. */
final class AshlarRows implements RowProtocol {
  /** The service. */
  @RpcName("bench.Rows")
  public interface Rows {
    List<Row> list();

    CloseableIterator<Row> stream();
  }

  static RpcServer server(int port) {
    Rows rows =
        new Rows() {
          @Override
          public List<Row> list() {
            return ROWS;
          }

          @Override
          public CloseableIterator<Row> stream() {
            return CloseableIterator.of(ROWS.stream());
          }
        };
    return RpcServer.builder()
        .listenAddress(new InetSocketAddress(HOST, port))
        .service(Rows.class, rows)
        .build();
  }

  @Override
  public Closeable serve(int port) {
    return server(port)::close;
  }

  @Override
  public Client connect(int port) {
    RpcClient client = RpcClient.builder().address(HOST.getHostAddress(), port).build();
    Rows rows = client.service(Rows.class);
    return new Client() {
      @Override
      public long list() {
        return lengthOf(rows.list().iterator());
      }

      @Override
      public long stream() {
        try (CloseableIterator<Row> messages = rows.stream()) {
          return lengthOf(messages);
        }
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }

  static long lengthOf(Iterator<Row> rows) {
    long length = 0;
    while (rows.hasNext()) {
      Row row = rows.next();
      length += row.name().length() + row.email().length();
    }
    return length;
  }
}
