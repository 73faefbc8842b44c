package io.ashlar.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * One line of {@code cases.txt}.
 *
 * @param name the suite and the case, such as {@code cache/hit}
 * @param libraries values of the parameter {@code library}; the first is compared with the others
 * @param benchmark the class and the method, such as {@code CacheBenchmark.hit}, or a main class
 * @param results what to report: {@code score}, or JMH's names of secondary results such as {@code
 *     p0.99}
 * @param options further options for JMH
 * @param label what is measured, in plain words
 */
record BenchmarkCase(
    String name,
    List<String> libraries,
    String benchmark,
    List<String> results,
    List<String> options,
    String label) {

  static List<BenchmarkCase> readAll(Path file) throws IOException {
    return readColumns(file).stream().map(BenchmarkCase::of).toList();
  }

  /** Reads a file whose columns are separated by bars, without its comments. */
  static List<String[]> readColumns(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" *\\| *", -1))
        .toList();
  }

  private static BenchmarkCase of(String[] columns) {
    List<String> command = List.of(columns[2].split(" +"));
    List<String> names = List.of(command.get(0).split("[:,]"));
    return new BenchmarkCase(
        columns[0].replace("*", ""),
        List.of(columns[1].split(" +")),
        names.get(0),
        names.size() == 1 ? List.of(Score.PRIMARY) : names.subList(1, names.size()),
        command.subList(1, command.size()),
        columns[3]);
  }

  String suite() {
    return name.substring(0, name.indexOf('/'));
  }

  /** Returns the main class and its first arguments. */
  List<String> program() {
    return benchmark.startsWith("io.")
        ? List.of(benchmark)
        : List.of("org.openjdk.jmh.Main", "\\." + benchmark + "$");
  }
}
