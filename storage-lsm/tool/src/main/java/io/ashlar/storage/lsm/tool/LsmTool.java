package io.ashlar.storage.lsm.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.segment.LogRecovery;
import io.ashlar.storage.lsm.Compression;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStats;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.Printable;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.table.TableOptions;
import io.ashlar.storage.lsm.table.TableReader;
import io.ashlar.storage.lsm.version.Manifest;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * A command-line tool that prints the entries of an LSM store or a B+tree store. It also shows the
 * content of an LSM store's files, and recovers data from a corrupted one. It never changes the
 * store. The store should not be open for writing meanwhile. If it is, inspect a backup.
 */
@Command(
    name = "lsm",
    mixinStandardHelpOptions = true,
    versionProvider = LsmTool.Version.class,
    scope = CommandLine.ScopeType.INHERIT,
    description =
        "Reads an LSM store or a B+tree store. Only list, get, scan, count and verify apply to both.",
    synopsisSubcommandLabel = "COMMAND",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:no corruption",
      "1:corruption, a file that cannot be read, or an absent key",
      "2:wrong usage"
    })
public final class LsmTool implements Runnable {
  private static final String DIRECTORY_HELP = "The store's directory.";

  private static final String NAME_HELP =
      "A tree or a typed view, or '' for the raw keys of an LSM store.";
  private static final String PREFIX_HELP =
      "The first components or characters of the keys, as in '[\"ann\"]' or ann.";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--comparator",
      scope = CommandLine.ScopeType.INHERIT,
      paramLabel = "CLASS",
      description = "The store's KeyComparator, if it has one of its own; on the class path.")
  private Optional<String> comparator = Optional.empty();

  @Option(
      names = "--merge-operator",
      scope = CommandLine.ScopeType.INHERIT,
      paramLabel = "CLASS",
      description = "The store's MergeOperator, if it has one; on the class path.")
  private Optional<String> mergeOperator = Optional.empty();

  @Option(
      names = "--codec",
      scope = CommandLine.ScopeType.INHERIT,
      paramLabel = "CLASS",
      description = "The store's CompressionCodec, if it has one of its own; on the class path.")
  private Optional<String> codec = Optional.empty();

  /** Creates the command, which picocli then configures. */
  public LsmTool() {}

  /**
   * Runs the command and exits with its code: 0 for success, 1 for corruption or a failure, 2 for
   * incorrect usage.
   *
   * @param arguments a subcommand with its options, see {@code --help}
   */
  public static void main(String[] arguments) {
    // The store logs through SLF4J. Its warning that no logger is bound would only distract users
    // of the tool.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    // Picocli's own writer would hide the errors of System.out.
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    System.exit(commandLine(LsmTool::writesToAPipe).setOut(out).execute(arguments));
  }

  /** Detects a pipe by its lack of a position, because error messages are translated. */
  private static boolean writesToAPipe() {
    try (FileChannel out = new FileOutputStream(FileDescriptor.out).getChannel()) {
      return out.position() < 0;
    } catch (IOException e) {
      return true;
    }
  }

  /** Returns the version of this library, which the build writes into the manifest of the jar. */
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = LsmTool.class.getPackage().getImplementationVersion();
      return new String[] {"Ashlar storage-lsm " + (version == null ? "(no jar)" : version)};
    }
  }

  static CommandLine commandLine() {
    return commandLine(() -> false);
  }

  static CommandLine commandLine(BooleanSupplier writesToAPipe) {
    return new CommandLine(new LsmTool())
        .setExecutionStrategy(parsed -> execute(parsed, writesToAPipe))
        .setExecutionExceptionHandler((failure, command, parsed) -> {
          if (failure instanceof StorageException || failure instanceof IOException) {
            command.getErr().println(describe(failure));
            return 1;
          }
          if (failure.getCause() instanceof OutOfMemoryError) {
            command
                .getErr()
                .println(
                    "the heap is too small for the store's log or for one value; raise it with java -Xmx");
            return 1;
          }
          throw failure;
        });
  }

  /**
   * Executes a command, and fails if its output could not be written. A pipe's reader, such as
   * {@code head}, may leave early.
   */
  private static int execute(CommandLine.ParseResult parsed, BooleanSupplier writesToAPipe) {
    int code = new CommandLine.RunLast().execute(parsed);
    CommandLine command = parsed.commandSpec().commandLine();
    if (command.getOut().checkError() && !writesToAPipe.getAsBoolean()) {
      command.getErr().println("cannot write the output: the disk may be full");
      return 1;
    }
    return code;
  }

  /** Describes what failed, with the reason, which only the underlying I/O error contains. */
  private static String describe(Exception failure) {
    if (failure instanceof IOException) {
      return failure.toString();
    }
    Throwable cause = failure.getCause();
    return failure.getMessage() + (cause instanceof IOException ? ": " + cause : "");
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "which command?");
  }

  @Command(
      name = "list",
      description = "Prints the names of the trees or typed views, and their codecs.")
  void list(@Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory)
      throws IOException {
    query(directory, EntryQueries::list);
  }

  @Command(name = "get", description = "Prints one entry as a line of JSON.")
  int get(
      @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Parameters(paramLabel = "KEY", description = "The key, as scan prints it.") String key)
      throws IOException {
    AtomicBoolean isFound = new AtomicBoolean();
    query(directory, entries -> isFound.set(entries.get(name, key)));
    if (!isFound.get()) {
      spec.commandLine().getErr().println("'" + name + "' has no key " + key);
    }
    return isFound.get() ? 0 : 1;
  }

  @Command(
      name = "scan",
      description = "Prints entries as lines of JSON, in the order of their keys.")
  void scan(
      @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory,
      @Parameters(paramLabel = "NAME", arity = "0..1", description = NAME_HELP + " Default: all.")
          Optional<String> name,
      @Option(names = "--prefix", paramLabel = "KEY", description = PREFIX_HELP)
          Optional<String> prefix,
      @Option(names = "--limit", paramLabel = "N", description = "Print at most this many entries.")
          Optional<Long> limit)
      throws IOException {
    query(directory, entries -> entries.scan(name, prefix, limit.orElse(Long.MAX_VALUE)));
  }

  @Command(name = "count", description = "Prints the number of entries.")
  void count(
      @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory,
      @Parameters(paramLabel = "NAME", arity = "0..1", description = NAME_HELP + " Default: all.")
          Optional<String> name,
      @Option(names = "--prefix", paramLabel = "KEY", description = PREFIX_HELP)
          Optional<String> prefix)
      throws IOException {
    query(directory, entries -> out().println(entries.count(name, prefix)));
  }

  private void query(Path directory, Consumer<EntryQueries> query) throws IOException {
    try (StoreReader store =
            StoreKind.BTREE.isIn(directory)
                ? new BTreeReader(directory)
                : new LsmReader(open(directory, OperandCollector::new), keyComparator());
        EntryPrinter printer = new EntryPrinter(out())) {
      query.accept(
          new EntryQueries(
              store, printer, text -> new ParameterException(spec.commandLine(), text)));
    }
  }

  @Command(name = "stats", description = "Shows the levels of the tree.")
  void stats(
      @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory,
      @Option(names = "--svg", paramLabel = "FILE", description = "Draw the levels into this file.")
          Optional<Path> svg)
      throws IOException {
    try (LsmStore store = open(directory)) {
      LsmStats stats = store.stats();
      PrintWriter out = out();
      out.println("level  tables        bytes      entries   tombstones");
      for (int level = 0; level < stats.levels().size(); level++) {
        LsmStats.Level row = stats.levels().get(level);
        out.printf(
            Locale.ROOT,
            "%5d %7d %12d %12d %12d%n",
            level,
            row.tables(),
            row.bytes(),
            row.entries(),
            row.tombstones());
      }
      printLog(directory);
      out.printf(
          Locale.ROOT,
          "space amplification about %.1f, with about %d dead bytes (estimated from samples)%n",
          stats.spaceAmplification(),
          stats.deadBytes());
      if (svg.isPresent()) {
        Files.writeString(svg.get(), LevelPicture.draw(stats));
      }
    }
  }

  /** Prints the bytes and entries in the write-ahead log, which may not be in any table yet. */
  private void printLog(Path directory) {
    AtomicLong bytes = new AtomicLong();
    AtomicLong entries = new AtomicLong();
    readLog(
        directory,
        (record, offset, length) -> {
          bytes.addAndGet(length);
          entries.addAndGet(BatchFormat.intAt(record, offset + BatchFormat.COUNT));
        });
    out().printf(Locale.ROOT, "  log %20d %12d%n", bytes.get(), entries.get());
  }

  private static RecoveryResult readLog(Path directory, RecordConsumer consumer) {
    StoreKind.LSM.requireNoOtherIn(directory);
    try (StoreDirectory files = StoreDirectory.readOnly(directory)) {
      long oldest = files.numbers(FileKind.LOG).stream().findFirst().orElse(1L);
      return LogRecovery.replay(files, oldest, 0, RecoveryMode.SKIP_CORRUPT, consumer);
    }
  }

  @Command(name = "verify", description = "Reads every table or page, and checks all checksums.")
  void verify(@Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory) {
    if (StoreKind.BTREE.isIn(directory)) {
      try (BTreeStore store = BTreeReader.open(directory)) {
        out()
            .println(
                "all pages are as they were written, with "
                    + store.verify().entries()
                    + " entries");
      }
      return;
    }
    try (LsmStore store = open(directory)) {
      store.verify();
      out().println("all tables are as they were written");
    }
  }

  @Command(
      name = "repair",
      description = "Saves what can be read of a corrupted store into a new one.")
  void repair(
      @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory,
      @Parameters(paramLabel = "NEW", description = "Where the new store is made.") Path target) {
    LsmStore.repair(directory, target, options(directory, UnknownOperator::new).build())
        .forEach(out()::println);
    out().println("what could be read is in " + target);
  }

  @Command(name = "dump-manifest", description = "Shows each change to the set of tables.")
  void dumpManifest(
      @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory) {
    StoreKind.LSM.requireNoOtherIn(directory);
    try (StoreDirectory files = StoreDirectory.readOnly(directory)) {
      Manifest.read(files, this::print);
    }
  }

  private void print(VersionEdit edit) {
    PrintWriter out = out();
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

  @Command(name = "dump-wal", description = "Shows each change in the log that can be read.")
  int dumpLog(@Parameters(paramLabel = "DIRECTORY", description = DIRECTORY_HELP) Path directory) {
    RecoveryResult result = readLog(directory, this::print);
    if (result.corruption() != null) {
      out().println(result.corruption());
      return 1;
    }
    return 0;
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
    out().println(sequence + " " + change);
  }

  @Command(name = "dump-sst", description = "Shows what a table holds.")
  void dumpTable(
      @Parameters(paramLabel = "FILE", description = "A table: a file that ends in .sst.")
          Path file,
      @Option(
              names = "--entries",
              paramLabel = "N",
              defaultValue = "100",
              description = "Show at most this many entries; default: ${DEFAULT-VALUE}.")
          int entries) {
    TableOptions options = TableOptions.of(keyComparator()).withCodec(codec());
    try (TableReader table = TableReader.openUncached(ReadableFile.open(file), options)) {
      out()
          .println(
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
        out().println("and more: see --entries");
      }
    }
  }

  private LsmStore open(Path directory) {
    return open(directory, UnknownOperator::new);
  }

  private LsmStore open(Path directory, Function<String, MergeOperator> placeholder) {
    return LsmStore.open(directory, options(directory, placeholder).readOnly(true).build());
  }

  /**
   * Returns the options of a store.
   *
   * @param placeholder stands in for the merge operator that the manifest names, unless the user
   *     has supplied it
   */
  private LsmOptionsBuilder options(Path directory, Function<String, MergeOperator> placeholder) {
    LsmOptionsBuilder options =
        LsmOptions.builder().comparator(keyComparator()).compression(codec());
    if (mergeOperator.isPresent()) {
      options.mergeOperator(instantiate(mergeOperator.get(), MergeOperator.class));
    } else {
      storedMergeOperator(directory).map(placeholder).ifPresent(options::mergeOperator);
    }
    return options;
  }

  /** Returns the name of the merge operator in the manifest. */
  private static Optional<String> storedMergeOperator(Path directory) {
    AtomicReference<@Nullable String> name = new AtomicReference<>();
    try (StoreDirectory files = StoreDirectory.readOnly(directory)) {
      Manifest.read(
          files,
          edit -> {
            if (edit.mergeOperatorName() != null) {
              name.set(edit.mergeOperatorName());
            }
          });
    } catch (StorageException e) {
      return Optional.empty(); // A corrupted store can be repaired without its manifest.
    }
    return Optional.ofNullable(name.get());
  }

  /** Fails, so that a repair keeps the operands as they were written. */
  private record UnknownOperator(String name) implements MergeOperator {
    @Override
    public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
      throw new UnsupportedOperationException(name + " is not on the class path");
    }
  }

  private KeyComparator keyComparator() {
    return comparator
        .map(name -> instantiate(name, KeyComparator.class))
        .orElseGet(KeyComparator::bytewise);
  }

  private CompressionCodec codec() {
    return codec.map(name -> instantiate(name, CompressionCodec.class)).orElseGet(Compression::lz4);
  }

  private <T> T instantiate(String className, Class<T> type) {
    try {
      return type.cast(Class.forName(className).getDeclaredConstructor().newInstance());
    } catch (ReflectiveOperationException | ClassCastException e) {
      throw new ParameterException(
          spec.commandLine(),
          "cannot instantiate " + className + " as a " + type.getSimpleName() + ": " + e);
    }
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
