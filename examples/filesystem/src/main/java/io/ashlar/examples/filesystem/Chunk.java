package io.ashlar.examples.filesystem;

import java.util.List;

/** A part of a file, and the addresses of the servers with its replicas. */
record Chunk(ChunkId id, int length, List<String> servers) {
  static final int REPLICAS = 3;

  int blockCount() {
    return Math.ceilDiv(length, Block.BYTES);
  }

  /** Returns the same chunk with a different list of servers. */
  Chunk on(List<String> others) {
    return new Chunk(id, length, List.copyOf(others));
  }
}
