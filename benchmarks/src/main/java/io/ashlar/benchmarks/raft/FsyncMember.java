package io.ashlar.benchmarks.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;

/** The cost of durability alone: one append and one fsync for each command, with no replication. */
final class FsyncMember implements CounterMember {
  private final FileChannel log;
  private long counter;

  FsyncMember(Path folder) throws IOException {
    log =
        FileChannel.open(
            folder.resolve("log"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  @Override
  public void becomeLeader() {}

  @Override
  public CompletableFuture<Long> propose(byte[] command) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(command);
      while (bytes.hasRemaining()) {
        log.write(bytes);
      }
      log.force(false);
      return CompletableFuture.completedFuture(++counter);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
