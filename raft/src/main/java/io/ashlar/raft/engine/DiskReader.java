package io.ashlar.raft.engine;

import io.ashlar.raft.core.LogRead;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.storage.MemberStorage;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Reads the entries that the core requests, in a thread of its own, so that neither the event loop
 * nor the writes of the log wait for an old segment.
 *
 * <p>Confined to the event loop.
 *
 * @param thread runs one task at a time
 * @param loop runs a task in the event loop, and then an iteration
 * @param onFailure is called if entries that are still needed cannot be read
 */
record DiskReader(
    RaftCore core,
    MemberStorage storage,
    Executor thread,
    Executor loop,
    EngineObserver observer,
    BiConsumer<LogRead, Throwable> onFailure) {
  void read(LogRead read) {
    thread.execute(() -> {
      try {
        List<Entry> entries = storage.read(read.firstIndex(), read.lastIndex(), read.maxBytes());
        loop.execute(() -> {
          observer.read(read, /* isSuccessful= */ true);
          core.onRead(read, entries);
        });
      } catch (RuntimeException | Error e) {
        // A read also fails if its entries were released or replaced meanwhile.
        loop.execute(() -> {
          observer.read(read, /* isSuccessful= */ false);
          if (core.onReadFailed(read)) {
            onFailure.accept(read, e);
          }
        });
      }
    });
  }
}
