package io.ashlar.examples.filesystem;

import io.ashlar.rpc.CloseableIterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The remote interface of a chunk server. Calls of the master carry the fencing token of its
 * leadership, so that a former leader cannot delete a replica on which the current one relies.
 */
interface Chunks {
  /** The replicas on one server. */
  record Inventory(Set<ChunkId> healthy, Set<ChunkId> corrupt) {
    Stream<ChunkId> all() {
      return Stream.concat(healthy.stream(), corrupt.stream());
    }
  }

  /**
   * Stores a chunk, and passes each block on while it arrives. Returns when all servers of the
   * chain have the chunk on disk. The detail of an {@link RpcException} is the address of a later
   * server that has failed.
   *
   * @param chunk its servers are the rest of the chain
   */
  void write(Chunk chunk, CloseableIterator<Block> blocks);

  /** Returns the blocks from a number on. The stream fails before a corrupt block. */
  CloseableIterator<Block> read(ChunkId id, int firstBlock);

  /** Returns all replicas. This call is also the heartbeat. */
  CompletableFuture<Inventory> inventory(long token);

  /** Copies a chunk from its servers to this one, at a limited rate. */
  void copy(long token, Chunk chunk);

  /** Deletes replicas. */
  void delete(long token, List<ChunkId> ids);
}
