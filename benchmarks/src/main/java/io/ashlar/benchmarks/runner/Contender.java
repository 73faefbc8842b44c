package io.ashlar.benchmarks.runner;

import io.ashlar.benchmarks.remote.InstalledRedis;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A library that takes part in each round of a case.
 *
 * @param title its name in the results
 * @param library the value of the benchmark's parameter {@code library}
 * @param checkout the repository whose build is measured
 */
record Contender(String title, String library, Path checkout) {

  /** Reports that a case needs a server which is not installed. */
  static final class SkippedException extends IOException {
    private static final long serialVersionUID = 1L;

    SkippedException(String message) {
      super(message);
    }
  }

  /** Runs one JMH fork with only this library on the class path, and returns its scores. */
  List<Score> measure(BenchmarkCase measured, Path log) throws IOException, InterruptedException {
    Path csv = log.resolveSibling("jmh.csv");
    Files.deleteIfExists(csv);
    Path target = checkout.resolve("benchmarks/target");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // JMH writes its numbers in the format of the default locale.
    command.addAll(List.of("-Duser.language=en", "-Duser.country=US", "-cp"));
    command.add(
        String.join(
            File.pathSeparator,
            target + "/classes",
            target + "/lib/common/jmh/*",
            target + "/lib/" + measured.suite() + "/" + library + "/*"));
    command.addAll(measured.program());
    command.addAll(measured.options());
    command.addAll(List.of("-p", "library=" + library, "-f", "1", "-foe", "true"));
    command.addAll(List.of("-rf", "csv", "-rff", csv.toString()));

    Process jmh =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (jmh.waitFor() != 0) {
      String output = Files.readString(log);
      Matcher skipped = Pattern.compile(InstalledRedis.SKIPPED + ".*").matcher(output);
      throw skipped.find()
          ? new SkippedException(skipped.group())
          : new IOException(measured.name() + " failed with " + title + ":\n" + output);
    }
    return Score.parse(Files.readAllLines(csv), measured.results());
  }
}
