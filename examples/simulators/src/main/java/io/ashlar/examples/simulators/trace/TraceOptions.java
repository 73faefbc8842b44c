package io.ashlar.examples.simulators.trace;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** The options that all commands which replay traces have in common. */
public final class TraceOptions {
  private static final int MAX_SIZE = 1 << 28;

  @Option(
      names = "--sizes",
      split = ",",
      paramLabel = "N",
      description = "Maximum numbers of entries; default: 512,2048,8192.")
  private List<Integer> sizes = List.of(512, 2048, 8192);

  @Option(
      names = "--format",
      converter = FormatNames.class,
      paramLabel = "FORMAT",
      description =
          "Format of the files: arc, lirs, address, ints or longs (big-endian), oracle-general, or"
              + " csv:N with the key in column N. Default: detected from the first bytes.")
  private Optional<TraceFormat> format = Optional.empty();

  /** Creates the default options. */
  public TraceOptions() {}

  /** Returns the maximum numbers of entries, or reports one that is out of range as wrong usage. */
  public List<Integer> sizes(CommandSpec command) {
    for (int size : sizes) {
      if (size < 1 || size > MAX_SIZE) {
        throw new ParameterException(
            command.commandLine(), "--sizes=" + size + ", must be from 1 to 2^28");
      }
    }
    return sizes;
  }

  /** Returns the trace in a file. The file is not opened yet. */
  public Trace trace(Path file) {
    return format.map(known -> Trace.of(file, known)).orElseGet(() -> Trace.of(file));
  }

  private static final class FormatNames implements ITypeConverter<TraceFormat> {
    @Override
    public TraceFormat convert(String name) {
      try {
        return TraceFormat.named(name);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
