package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.kv.KvNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Ashlar on disk: the last write wins, and a write is acknowledged when two operating systems have
 * it.
 */
public final class AshlarDiskStore implements StoreSystem {
  /** Called by name. */
  public AshlarDiskStore() {}

  @Override
  public StoreNode start(int index, List<Integer> ports) {
    TemporaryFolder folder = TemporaryFolder.create();
    return new Node(
        folder,
        AshlarStore.Node.of(
            KvNode.builder(
                    AshlarStore.cluster(index, ports).withDirectory(folder.path().resolve("node")))
                .build(),
            "entries",
            AshlarStore.LAST_WRITE_WINS));
  }

  /**
   * A node with a directory.
   *
   * @param folder what is deleted at the end
   * @param inner the node
   */
  private record Node(TemporaryFolder folder, StoreNode inner) implements StoreNode {
    @Override
    public void awaitAll() {
      inner.awaitAll();
    }

    @Override
    public CompletableFuture<?> put(byte[] key, byte[] value) {
      return inner.put(key, value);
    }

    @Override
    public CompletableFuture<byte @Nullable []> get(byte[] key) {
      return inner.get(key);
    }

    @Override
    public void close() {
      inner.close();
      folder.close();
    }
  }
}
