package io.ashlar.examples.filesystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.raft.StaleTokenException;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcException;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three chunk servers without a master, so that nothing is repaired behind the test's back. */
@Timeout(180)
class ChunkServerTest {
  private static final ChunkId ID = new ChunkId(1, 2, 0);
  private static final int BLOCKS = 6;

  @TempDir Path directory;
  private final ChunkServers connections = new ChunkServers(Duration.ofMinutes(1));
  private final List<ChunkServer> servers = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();
  private Chunk chunk;

  @BeforeEach
  void start() throws IOException {
    for (int i = 0; i < 3; i++) {
      int port = FreePorts.next();
      addresses.add("127.0.0.1:" + port);
      servers.add(
          new ChunkServer(
              Settings.none()
                  .with("PORT", port)
                  .with("DIRECTORY", directory.resolve("s" + i))
                  .with("TIMEOUT_SECONDS", 60)
                  .with("SCRUB_SECONDS", 3_600)
                  .with("REPAIR_MIB_PER_SECOND", 2)));
    }
    chunk = new Chunk(ID, BLOCKS * Block.BYTES, addresses);
    write(chunk.on(addresses.subList(1, 3)), blocks(ID));
  }

  @AfterEach
  void stop() {
    connections.close();
    servers.forEach(ChunkServer::close);
  }

  private static Stream<Block> blocks(ChunkId id) {
    return IntStream.range(0, BLOCKS)
        .mapToObj(number -> {
          byte[] bytes = new byte[Block.BYTES];
          Arrays.fill(bytes, (byte) (10 * id.upload() + number));
          return Block.of(id, number, bytes);
        });
  }

  private void write(Chunk rest, Stream<Block> blocks) {
    connections.at(addresses.get(0)).write(rest, CloseableIterator.of(blocks));
  }

  private Path file(int server, ChunkId id) {
    return directory.resolve("s" + server).resolve(id.toString());
  }

  private void corrupt(int server, int block) throws IOException {
    byte[] bytes = Files.readAllBytes(file(server, ID));
    bytes[block * Block.BYTES + 100] ^= 1;
    Files.write(file(server, ID), bytes);
  }

  private List<Integer> read(List<String> from) throws IOException {
    List<Integer> firstBytes = new ArrayList<>();
    connections.read(chunk.on(from), 0, block -> firstBytes.add((int) block.bytes()[0]));
    return firstBytes;
  }

  @Test
  void chunkIsRebuiltAtALimitedRateAlthoughAllItsReplicasAreCorrupt() throws IOException {
    corrupt(0, 1);
    corrupt(1, 3);
    corrupt(2, 4);
    assertThatThrownBy(() -> read(addresses.subList(0, 1)))
        .hasMessageContaining("block 1 has a wrong checksum");
    assertThat(servers.get(0).inventory(1).join().corrupt()).containsExactly(ID);
    assertThat(read(addresses)).containsExactly(20, 21, 22, 23, 24, 25);

    long start = System.nanoTime();
    servers.get(0).copy(1, chunk);

    // A lower bound, which a slow machine cannot break: 8 blocks per second after a burst of 4.
    assertThat(Waits.secondsSince(start)).isGreaterThan(0.24);
    assertThat(read(addresses.subList(0, 1))).containsExactly(20, 21, 22, 23, 24, 25);
    assertThat(servers.get(0).inventory(1).join().healthy()).containsExactly(ID);
  }

  @Test
  void staleTruncatedAndEmptyReplicasAreNeverDelivered() throws IOException {
    ChunkId stale = new ChunkId(1, 1, 0);
    write(new Chunk(stale, chunk.length(), List.of()), blocks(stale));
    Files.move(file(0, stale), file(0, ID), StandardCopyOption.REPLACE_EXISTING);
    Files.write(file(1, ID), Arrays.copyOf(Files.readAllBytes(file(1, ID)), Block.BYTES + 4));
    Files.write(file(2, ID), new byte[0]);
    List<Block> delivered = new ArrayList<>();

    assertThatThrownBy(() -> connections.read(chunk, 0, delivered::add))
        .hasMessageContainingAll("wrong checksum", "wrong length", "truncated");

    assertThat(delivered).isEmpty();
  }

  @Test
  void failedChainNamesTheServerAndLeavesNoReplica() {
    Chunk other = new Chunk(new ChunkId(1, 3, 0), chunk.length(), List.of());
    String dead = "127.0.0.1:" + FreePorts.next();

    assertThatThrownBy(() -> write(other.on(List.of(addresses.get(1), dead)), blocks(other.id())))
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.detail(String.class)).contains(dead));
    assertThatThrownBy(() -> write(other.on(addresses.subList(1, 2)), blocks(ID)))
        .hasMessageContaining("corrupted on its way");
    assertThatThrownBy(() -> write(other, blocks(other.id()).limit(2)))
        .hasMessageContaining("has ended after");

    assertThat(file(0, other.id())).doesNotExist();
    assertThat(file(1, other.id())).doesNotExist();
  }

  @Test
  void formerLeaderCannotDeleteAReplica() {
    servers.get(0).inventory(8).join();

    assertThatThrownBy(() -> servers.get(0).delete(7, List.of(ID)))
        .isInstanceOf(StaleTokenException.class);
    assertThat(file(0, ID)).exists();
  }
}
