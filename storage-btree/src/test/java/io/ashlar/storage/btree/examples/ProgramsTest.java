package io.ashlar.storage.btree.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs of the README and the guide print what their comments say. */
class ProgramsTest {
  @TempDir Path directory;

  private static List<String> output(Runnable program) {
    PrintStream original = System.out;
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      program.run();
    } finally {
      System.setOut(original);
    }
    return output.toString(UTF_8).lines().toList();
  }

  @Test
  void transfer() {
    assertThat(output(() -> new Transfer().main(new String[] {directory.toString()})))
        .containsExactly("70");
  }

  @Test
  void bank() {
    assertThat(output(() -> Bank.main(new String[] {directory.toString()}))).contains("70", "30");
  }

  @Test
  void race() {
    assertThat(output(() -> Race.main(new String[0]))).contains("2", "310=Ann");
  }
}
