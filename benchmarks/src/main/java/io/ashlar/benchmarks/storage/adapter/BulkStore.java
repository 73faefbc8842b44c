package io.ashlar.benchmarks.storage.adapter;

import java.nio.file.Path;

/** A store with operations on all of its entries. It can also be opened again. */
public interface BulkStore extends MeasuredStore {
  /** Deletes all entries in one commit. */
  void clear() throws Exception;

  /** Writes a compact copy into an empty folder, and fsyncs it. */
  void backup(Path folder) throws Exception;
}
