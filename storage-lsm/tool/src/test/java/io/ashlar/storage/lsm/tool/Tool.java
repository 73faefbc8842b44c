package io.ashlar.storage.lsm.tool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

/** Runs the tool in the test's process. */
final class Tool {
  private Tool() {}

  /** Returns the output and the error messages of a command that ends with an exit code. */
  static String run(int exitCode, Object... arguments) {
    StringWriter text = new StringWriter();
    int code =
        LsmTool.commandLine()
            .setOut(new PrintWriter(text, true))
            .setErr(new PrintWriter(text, true))
            .execute(Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    assertThat(code).as(text.toString()).isEqualTo(exitCode);
    return text.toString();
  }
}
