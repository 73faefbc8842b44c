package io.ashlar.examples.filesystem;

import io.ashlar.network.TcpTransport;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The connections to the chunk servers, for clients, masters and other servers. Thread-safe. */
final class ChunkServers implements AutoCloseable {
  /** Receives the blocks of a chunk in order. */
  interface Sink {
    void accept(Block block) throws IOException;
  }

  /** No server has delivered a block. */
  static final class NoReplicaException extends IOException {
    private static final long serialVersionUID = 1;

    NoReplicaException(String message) {
      super(message);
    }
  }

  private final Duration timeout;
  private final TcpTransport transport;
  private final Map<String, RpcClient> clients = new ConcurrentHashMap<>();

  ChunkServers(Duration timeout) {
    this.timeout = timeout;
    transport = TcpTransport.builder().connectTimeout(timeout).build();
  }

  /** Returns the server at an address such as {@code host:port}. */
  Chunks at(String address) {
    return clients.computeIfAbsent(address, this::connect).service(Chunks.class);
  }

  private RpcClient connect(String address) {
    int colon = address.lastIndexOf(':');
    return RpcClient.builder()
        .address(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))
        .transport(transport)
        .failFast()
        .retry(retry -> retry.maxAttempts(1))
        .timeout(timeout)
        .timeoutOf(method -> method.getName().equals("copy") ? Duration.ofHours(1) : null)
        .streamIdleTimeout(timeout)
        .keepAlive(timeout)
        .build();
  }

  /**
   * Reads a chunk, and verifies each block before the sink gets it. If a replica fails, the next
   * one continues at the same block. So a chunk is readable as long as each of its blocks is intact
   * on some server.
   *
   * @throws NoReplicaException if no replica has the next block
   * @throws IOException if the sink fails
   */
  void read(Chunk chunk, int firstBlock, Sink sink) throws IOException {
    List<String> order = new ArrayList<>(chunk.servers());
    Collections.shuffle(order);
    Map<String, String> failures = new TreeMap<>();
    int next = firstBlock;
    for (int turn = 0; next < chunk.blockCount(); turn++) {
      if (failures.size() == order.size()) {
        throw new NoReplicaException(
            "no available replica has block " + next + " of " + chunk.id() + ": " + failures);
      }
      String server = order.get(turn % order.size());
      try (CloseableIterator<Block> blocks = at(server).read(chunk.id(), next)) {
        while (next < chunk.blockCount() && blocks.hasNext()) {
          Block block = blocks.next();
          if (!block.isValid(chunk.id(), next)) {
            break;
          }
          sink.accept(block);
          next++;
          failures.clear(); // A replica that lacked an earlier block may have the next one.
        }
        // This entry matters only if blocks are still missing.
        failures.put(server, "the replica is corrupt");
      } catch (RpcException e) {
        failures.put(server, e.reason());
      }
    }
  }

  @Override
  public void close() {
    clients.values().forEach(RpcClient::close);
    transport.close();
  }
}
