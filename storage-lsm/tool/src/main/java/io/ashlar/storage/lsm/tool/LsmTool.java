package io.ashlar.storage.lsm.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.lsm.Compression;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStats;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.version.Manifest;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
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
    subcommands = {
      QueryCommands.ListNames.class,
      QueryCommands.Get.class,
      QueryCommands.Scan.class,
      QueryCommands.Count.class,
      FileDumps.DumpManifest.class,
      FileDumps.DumpLog.class,
      FileDumps.DumpTable.class
    },
    synopsisSubcommandLabel = "COMMAND",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:no corruption",
      "1:corruption, a file that cannot be read, or an absent key",
      "2:wrong usage"
    })
public final class LsmTool implements Runnable {
  static final String DIRECTORY_HELP = "The store's directory.";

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
        .setExpandAtFiles(false) // A key may begin with @.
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
    FileDumps.readLog(
        directory,
        (record, offset, length) -> {
          bytes.addAndGet(length);
          entries.addAndGet(BatchFormat.intAt(record, offset + BatchFormat.COUNT));
        });
    out().printf(Locale.ROOT, "  log %20d %12d%n", bytes.get(), entries.get());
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

  private LsmStore open(Path directory) {
    return open(directory, UnknownOperator::new);
  }

  LsmStore open(Path directory, Function<String, MergeOperator> placeholder) {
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

  KeyComparator keyComparator() {
    return comparator
        .map(name -> instantiate(name, KeyComparator.class))
        .orElseGet(KeyComparator::bytewise);
  }

  CompressionCodec codec() {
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

  PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
