package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.entry.ListCursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Tables that are lists, of ten bytes an entry. */
final class MemoryTables implements TableAccess {
  record Table(List<Entry> entries, List<RangeTombstone> deletions) {}

  final Map<Long, Table> tables = new HashMap<>();
  private long lastNumber;

  Table table(FileMetadata file) {
    return tables.get(file.number());
  }

  @Override
  public TableInput read() {
    return new TableInput() {
      @Override
      public Function<FileMetadata, Cursor> run() {
        return file -> new ListCursor(table(file).entries());
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public List<RangeTombstone> rangeTombstones(FileMetadata file) {
    return table(file).deletions();
  }

  @Override
  public void discard(List<FileMetadata> files) {
    files.forEach(file -> tables.remove(file.number()));
  }

  /** Has a table as if it had been flushed. */
  FileMetadata add(List<Entry> entries, RangeTombstone... deletions) {
    try (TableOutput output = create(false)) {
      entries.stream()
          .sorted(Entry.IN_ORDER)
          .forEach(e -> {
            byte[] key = e.keyBytes();
            byte[] value = Entry.bytes(e.value());
            output.add(key, 0, key.length, e.trailer(), value, 0, value.length);
          });
      List.of(deletions).forEach(output::addRangeTombstone);
      return output.finish();
    }
  }

  @Override
  public TableOutput create(boolean isLast) {
    long number = ++lastNumber;
    Table table = new Table(new ArrayList<>(), new ArrayList<>());
    tables.put(number, table);
    return new TableOutput() {
      private boolean finished;

      @Override
      public void add(
          byte[] key,
          int keyOffset,
          int keyLength,
          long trailer,
          byte[] value,
          int valueOffset,
          int valueLength) {
        Entry entry =
            new Entry(
                Entry.text(key, keyOffset, keyLength),
                trailer,
                Entry.text(value, valueOffset, valueLength));
        int size = table.entries().size();
        if (size > 0 && Entry.IN_ORDER.compare(table.entries().get(size - 1), entry) >= 0) {
          throw new IllegalStateException(entry + " after " + table.entries().get(size - 1));
        }
        table.entries().add(entry);
      }

      @Override
      public void addRangeTombstone(RangeTombstone tombstone) {
        table.deletions().add(tombstone);
      }

      @Override
      public long estimatedBytes() {
        return 10L * table.entries().size();
      }

      @Override
      public FileMetadata finish() {
        finished = true;
        return metadata(number, table);
      }

      @Override
      public void close() {
        if (!finished) {
          tables.remove(number);
        }
      }
    };
  }

  private static FileMetadata metadata(long number, Table table) {
    KeyRange keys =
        Stream.concat(
                table.entries().stream().map(e -> KeyRange.closed(e.keyBytes(), e.keyBytes())),
                table.deletions().stream().map(d -> new KeyRange(d.from(), d.to(), true)))
            .reduce((a, b) -> a.span(b, Entry.ORDER))
            .orElseThrow();
    List<Long> sequences =
        LongStream.concat(
                table.entries().stream().mapToLong(Entry::sequence),
                table.deletions().stream().mapToLong(RangeTombstone::sequence))
            .boxed()
            .sorted(Comparator.naturalOrder())
            .toList();
    return new FileMetadata(
        number,
        10L * (table.entries().size() + table.deletions().size()),
        keys,
        sequences.get(0),
        sequences.get(sequences.size() - 1),
        table.entries().size(),
        table.entries().stream().filter(e -> e.kind() == Trailer.DELETE).count(),
        table.deletions().size(),
        number,
        0);
  }
}
