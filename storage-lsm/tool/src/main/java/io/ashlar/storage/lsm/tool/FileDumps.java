package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.segment.LogRecovery;
import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.Printable;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.table.TableOptions;
import io.ashlar.storage.lsm.table.TableReader;
import io.ashlar.storage.lsm.version.Manifest;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Prints the content of an LSM store's files: the manifest, the log and a table. */
final class FileDumps {
  @Command(name = "dump-manifest", description = "Shows each change to the set of tables.")
  static final class DumpManifest implements Runnable {
    @ParentCommand LsmTool tool = new LsmTool();

    @Parameters(index = "0", paramLabel = "DIRECTORY", description = LsmTool.DIRECTORY_HELP)
    Path directory = Path.of("");

    @Override
    public void run() {
      StoreKind.LSM.requireNoOtherIn(directory);
      try (StoreDirectory files = StoreDirectory.readOnly(directory)) {
        Manifest.read(files, new FileDumps(tool.out())::print);
      }
    }
  }

  @Command(name = "dump-wal", description = "Shows each change in the log that can be read.")
  static final class DumpLog implements Callable<Integer> {
    @ParentCommand LsmTool tool = new LsmTool();

    @Parameters(index = "0", paramLabel = "DIRECTORY", description = LsmTool.DIRECTORY_HELP)
    Path directory = Path.of("");

    @Override
    public Integer call() {
      RecoveryResult result = readLog(directory, new FileDumps(tool.out())::print);
      if (result.corruption() != null) {
        tool.out().println(result.corruption());
        return 1;
      }
      return 0;
    }
  }

  @Command(name = "dump-sst", description = "Shows what a table holds.")
  static final class DumpTable implements Runnable {
    @ParentCommand LsmTool tool = new LsmTool();

    @Parameters(paramLabel = "FILE", description = "A table: a file that ends in .sst.")
    Path file = Path.of("");

    @Option(
        names = "--entries",
        paramLabel = "N",
        description = "Show at most this many entries; default: ${DEFAULT-VALUE}.")
    int entries = 100;

    @Override
    public void run() {
      TableOptions options = TableOptions.of(tool.keyComparator()).withCodec(tool.codec());
      new FileDumps(tool.out()).printTable(file, options, entries);
    }
  }

  private final PrintWriter out;

  private FileDumps(PrintWriter out) {
    this.out = out;
  }

  static RecoveryResult readLog(Path directory, RecordConsumer consumer) {
    StoreKind.LSM.requireNoOtherIn(directory);
    try (StoreDirectory files = StoreDirectory.readOnly(directory)) {
      long oldest = files.numbers(FileKind.LOG).stream().findFirst().orElse(1L);
      return LogRecovery.replay(files, oldest, 0, RecoveryMode.SKIP_CORRUPT, consumer);
    }
  }

  private void print(VersionEdit edit) {
    out.println("edit");
    if (edit.comparatorName() != null) {
      out.println("  comparator " + edit.comparatorName());
    }
    if (edit.mergeOperatorName() != null) {
      out.println("  merge operator " + edit.mergeOperatorName());
    }
    edit.nextFileNumber().ifPresent(number -> out.println("  new files from number " + number));
    edit.logNumber().ifPresent(number -> out.println("  log from segment " + number));
    edit.logEnd().ifPresent(end -> out.println("  log durable up to " + LogPosition.describe(end)));
    edit.lastSequence().ifPresent(sequence -> out.println("  last sequence " + sequence));
    edit.removed()
        .forEach(
            removal -> out.println("  - table " + removal.number() + " level " + removal.level()));
    edit.added()
        .forEach(addition ->
            out.printf(
                Locale.ROOT,
                "  + table %d level %d: %d bytes, %d entries, %s to %s%n",
                addition.file().number(),
                addition.level(),
                addition.file().sizeBytes(),
                addition.file().entries(),
                Printable.text(addition.file().smallest()),
                Printable.text(addition.file().largest())));
  }

  private void print(byte[] record, int offset, int length) {
    BatchReader batch = new BatchReader();
    batch.reset(record, offset, length);
    while (batch.next()) {
      print(
          batch.sequence(),
          batch.kind(),
          Printable.text(batch.bytes(), batch.keyOffset(), batch.keyLength()),
          batch.bytes(),
          batch.valueOffset(),
          batch.valueLength());
    }
  }

  private void print(long sequence, int kind, String key, byte[] bytes, int offset, int length) {
    // An expiring value begins with its expiration time.
    int expiryBytes = kind == Trailer.PUT_UNTIL ? Long.BYTES : 0;
    String value = Printable.text(bytes, offset + expiryBytes, length - expiryBytes);
    String change =
        switch (kind) {
          case Trailer.PUT -> "put " + key + " = " + value;
          case Trailer.PUT_UNTIL ->
              "put "
                  + key
                  + " = "
                  + value
                  + " until "
                  + Instant.ofEpochMilli(BatchFormat.longAt(bytes, offset));
          case Trailer.MERGE -> "merge " + key + " + " + value;
          case Trailer.DELETE_RANGE -> "delete from " + key + " to " + value;
          default -> "delete " + key;
        };
    out.println(sequence + " " + change);
  }

  private void printTable(Path file, TableOptions options, int entries) {
    try (TableReader table = TableReader.openUncached(ReadableFile.open(file), options)) {
      out.println(
          table.properties().entries()
              + " entries, of which "
              + table.properties().tombstones()
              + " tombstones");
      for (RangeTombstone range : table.rangeTombstones()) {
        print(
            range.sequence(),
            Trailer.DELETE_RANGE,
            Printable.text(range.from()),
            range.to(),
            0,
            range.to().length);
      }
      Cursor cursor = table.cursor(ReadPurpose.COMPACTION);
      cursor.seekToFirst();
      for (int i = 0; i < entries && cursor.isValid(); i++, cursor.next()) {
        print(
            Trailer.sequence(cursor.trailer()),
            Trailer.kind(cursor.trailer()),
            Printable.text(cursor.key(), cursor.keyOffset(), cursor.keyLength()),
            cursor.value(),
            cursor.valueOffset(),
            cursor.valueLength());
      }
      if (cursor.isValid()) {
        out.println("and more: see --entries");
      }
    }
  }
}
