package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.planner.CapacityModel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Computes a model. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = "Computes a model and prints its inputs and results.")
final class RunCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ModelArgument argument = new ModelArgument();

  @Option(names = "--summary", description = "Print only the entries under `summary`.")
  private boolean isSummary;

  @Option(
      names = "--xlsx",
      paramLabel = "FILE",
      description = "Also write a workbook with live formulas.")
  private Optional<Path> workbook = Optional.empty();

  @Option(names = "--html", paramLabel = "FILE", description = "Also write a report as one page.")
  private Optional<Path> html = Optional.empty();

  @Option(names = "--json", paramLabel = "FILE", description = "Also write JSON.")
  private Optional<Path> json = Optional.empty();

  @Option(
      names = "--svg",
      paramLabel = "FOLDER",
      description = "Also write the diagram and the charts into this folder.")
  private Optional<Path> svgFolder = Optional.empty();

  @Override
  public Integer call() throws IOException {
    CapacityModel model = argument.load();
    for (Optional<Path> output : List.of(workbook, html, json)) {
      OutputFile.checkDistinct(Path.of(argument.name()), output);
    }
    writeFiles(model);
    PrintWriter out = spec.commandLine().getOut();
    out.print(isSummary ? model.toSummary() : model.toText());
    out.flush();
    model.warnings().forEach(spec.commandLine().getErr()::println);
    return 0;
  }

  private void writeFiles(CapacityModel model) throws IOException {
    if (workbook.isPresent()) {
      ByteArrayOutputStream content = new ByteArrayOutputStream();
      model.writeWorkbook(content);
      OutputFile.write(workbook.get(), content.toByteArray());
    }
    if (html.isPresent()) {
      OutputFile.write(html.get(), model.toHtml());
    }
    if (json.isPresent()) {
      OutputFile.write(json.get(), model.toJson());
    }
    if (svgFolder.isPresent()) {
      writePictures(model, svgFolder.get());
    }
  }

  private static void writePictures(CapacityModel model, Path folder) throws IOException {
    Map<String, String> charts = model.toCharts();
    Set<String> usedNames = new HashSet<>(Set.of("architecture"));
    for (Map.Entry<String, String> chart : charts.entrySet()) {
      String name = chart.getKey().toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]+", "-");
      String unique = name;
      for (int number = 2; !usedNames.add(unique); number++) {
        unique = name + "-" + number;
      }
      OutputFile.write(folder.resolve(unique + ".svg"), chart.getValue());
    }
    try {
      OutputFile.write(folder.resolve("architecture.svg"), model.toDiagram());
    } catch (IllegalArgumentException noArchitecture) {
      if (charts.isEmpty()) {
        throw noArchitecture;
      }
    }
  }
}
