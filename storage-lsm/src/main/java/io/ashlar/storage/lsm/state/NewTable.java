package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.lsm.cache.ObjectPool;
import io.ashlar.storage.lsm.compaction.TableOutput;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.table.TableBuffers;
import io.ashlar.storage.lsm.table.TableOptions;
import io.ashlar.storage.lsm.table.TableSummary;
import io.ashlar.storage.lsm.table.TableWriter;
import io.ashlar.storage.lsm.version.FileMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A table that is being written to a file of the store. The file is deleted if the table is not
 * finished.
 */
final class NewTable implements TableOutput {
  private final long number;
  private final AppendableFile file;
  private final ObjectPool<TableBuffers> spares;
  private final TableBuffers buffers;
  private final TableWriter writer;
  private final StoreDirectory directory;

  /** Whether the table was finished or abandoned. Its buffers may then belong to another table. */
  private boolean ended;

  NewTable(
      long number,
      AppendableFile file,
      TableOptions options,
      StoreDirectory directory,
      ObjectPool<TableBuffers> spares) {
    this.number = number;
    this.file = file;
    this.directory = directory;
    this.spares = spares;
    TableBuffers spare = spares.take();
    buffers = spare == null ? new TableBuffers() : spare;
    writer = new TableWriter(file, options, buffers);
  }

  @Override
  public void add(
      byte[] key,
      int keyOffset,
      int keyLength,
      long trailer,
      byte[] value,
      int valueOffset,
      int valueLength) {
    writer.add(key, keyOffset, keyLength, trailer, value, valueOffset, valueLength);
  }

  @Override
  public void addRangeTombstone(RangeTombstone tombstone) {
    writer.addRangeTombstone(tombstone);
  }

  @Override
  public long estimatedBytes() {
    return writer.estimatedBytes();
  }

  @Override
  public FileMetadata finish() {
    TableSummary summary = writer.finish();
    file.close();
    end();
    return summary.metadata(number);
  }

  @Override
  public void close() {
    if (ended) {
      return;
    }
    writer.close();
    end();
    file.close();
    try {
      RetryingFiles.delete(directory.table(number));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + file.path(), e);
    }
  }

  private void end() {
    ended = true;
    if (buffers.areWorthKeeping()) {
      spares.give(buffers);
    }
  }
}
