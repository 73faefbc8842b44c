package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.file.StoreKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The commands that read the entries of either kind of store. */
final class QueryCommands {
  private static final String NAME_HELP =
      "A tree or a typed view, or '' for the raw keys of an LSM store.";

  private QueryCommands() {}

  /** Opens a store for the duration of one query. */
  abstract static class Query implements Callable<Integer> {
    @ParentCommand LsmTool tool = new LsmTool();
    @Spec CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "DIRECTORY", description = LsmTool.DIRECTORY_HELP)
    Path directory = Path.of("");

    /** Runs the query, and returns the exit code. */
    abstract int run(EntryQueries entries);

    @Override
    public Integer call() throws IOException {
      try (StoreReader store =
              StoreKind.BTREE.isIn(directory)
                  ? new BTreeReader(directory)
                  : new LsmReader(
                      tool.open(directory, OperandCollector::new), tool.keyComparator());
          EntryPrinter printer = new EntryPrinter(tool.out())) {
        return run(
            new EntryQueries(
                store, printer, text -> new ParameterException(spec.commandLine(), text)));
      }
    }
  }

  /** A query for the keys with a prefix, under one name or under all. */
  abstract static class RangeQuery extends Query {
    @Parameters(
        index = "1",
        paramLabel = "NAME",
        arity = "0..1",
        description = NAME_HELP + " Default: all.")
    Optional<String> name = Optional.empty();

    @Option(
        names = "--prefix",
        paramLabel = "KEY",
        description = "The first components or characters of the keys, as in '[\"ann\"]' or ann.")
    Optional<String> prefix = Optional.empty();
  }

  @Command(
      name = "list",
      description = "Prints the names of the trees or typed views, and their codecs.")
  static final class ListNames extends Query {
    @Override
    int run(EntryQueries entries) {
      entries.list();
      return 0;
    }
  }

  @Command(name = "get", description = "Prints one entry as a line of JSON.")
  static final class Get extends Query {
    @Parameters(index = "1", paramLabel = "NAME", description = NAME_HELP)
    String name = "";

    @Parameters(index = "2", paramLabel = "KEY", description = "The key, as scan prints it.")
    String key = "";

    @Override
    int run(EntryQueries entries) {
      if (entries.get(name, key)) {
        return 0;
      }
      spec.commandLine().getErr().println("'" + name + "' has no key " + key);
      return 1;
    }
  }

  @Command(
      name = "scan",
      description = "Prints entries as lines of JSON, in the order of their keys.")
  static final class Scan extends RangeQuery {
    @Option(names = "--limit", paramLabel = "N", description = "Print at most this many entries.")
    long limit = Long.MAX_VALUE;

    @Override
    int run(EntryQueries entries) {
      entries.scan(name, prefix, limit);
      return 0;
    }
  }

  @Command(name = "count", description = "Prints the number of entries.")
  static final class Count extends RangeQuery {
    @Override
    int run(EntryQueries entries) {
      tool.out().println(entries.count(name, prefix));
      return 0;
    }
  }
}
