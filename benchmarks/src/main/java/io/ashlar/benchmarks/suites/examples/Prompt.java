package io.ashlar.benchmarks.suites.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process whose output is read line by line. By default it is ended after five minutes. */
public final class Prompt implements AutoCloseable {
  private final long startNanos = System.nanoTime();
  private final Process process;
  private final BufferedReader output;
  private final StringBuilder printed = new StringBuilder();

  Prompt(ProcessBuilder builder) throws IOException {
    this(builder, Duration.ofMinutes(5));
  }

  /** Starts a process that is ended after some time at the latest. */
  public Prompt(ProcessBuilder builder, Duration limit) throws IOException {
    process = builder.redirectErrorStream(true).start();
    output = process.inputReader(UTF_8);
    CompletableFuture.delayedExecutor(limit.toSeconds(), TimeUnit.SECONDS)
        .execute(process::destroyForcibly);
  }

  double secondsSinceStart() {
    return ExampleCase.secondsSince(startNanos);
  }

  public Prompt type(String command) throws IOException {
    process.outputWriter(UTF_8).append(command).append('\n').flush();
    return this;
  }

  /** Returns the next line that contains a pattern, or throws if the process reports an error. */
  public Matcher await(String pattern) throws IOException {
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      printed.append('\n').append(line);
      Matcher matcher = Pattern.compile(pattern).matcher(line);
      if (matcher.find()) {
        return matcher;
      } else if (line.contains("error: ")) {
        break;
      }
    }
    throw new IOException("no line contains " + pattern + ":" + printed);
  }

  /** Returns the number that the first group of a pattern matches. */
  public double awaitNumber(String pattern) throws IOException {
    return Double.parseDouble(await(pattern).group(1).replace(",", ""));
  }

  @Override
  public void close() {
    process.destroy();
    Object unused = process.onExit().join();
  }
}
