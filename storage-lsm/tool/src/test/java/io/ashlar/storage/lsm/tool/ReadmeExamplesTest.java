package io.ashlar.storage.lsm.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Runs examples from the README of the store as programs of their own, and then the tool. Their
 * classes are not on the tool's class path.
 */
@Tag("long")
class ReadmeExamplesTest {
  /** What the README's example of a merge operator needs around it. */
  private static final String VISITS =
      """
      import static org.assertj.core.api.Assertions.assertThat;

      import io.ashlar.storage.lsm.LsmOptions;
      import io.ashlar.storage.lsm.LsmStore;
      import io.ashlar.storage.lsm.spi.MergeOperator;
      import java.nio.ByteBuffer;
      import java.nio.charset.StandardCharsets;
      import java.nio.file.Path;
      import org.jspecify.annotations.Nullable;

      class Visits {
        public static void main(String[] arguments) {
          Path directory = Path.of("visits");
          // example
        }

        static byte[] bytes(String text) {
          return text.getBytes(StandardCharsets.UTF_8);
        }

        static byte[] number(long value) {
          return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }

        static long number(byte[] value) {
          return ByteBuffer.wrap(value).getLong();
        }
      }
      """;

  @TempDir Path temporary;

  @Test
  void readsTheStoreOfTheFirstExample() throws IOException, InterruptedException {
    run("Birds.java", example("README.md", "class Birds"));

    String store = temporary.resolve("birds").toString();
    // The log has two sightings, and the view's note on its codecs.
    assertThat(tool("stats", store)).containsPattern("log +[1-9]\\d* +3");
    String hydeInTheView = "put 0xff047365656e05487964650001";
    assertThat(tool("dump-wal", store))
        .contains(hydeInTheView + "056f776c0001") // owl
        .contains(hydeInTheView + "056c61726b0001"); // lark
    assertReadable(store);
  }

  @Test
  void readsTheStoreOfTheMergeOperatorExample() throws IOException, InterruptedException {
    run("Visits.java", VISITS.replace("// example", example("docs/guide.md", "MergeOperator sum")));

    String store = temporary.resolve("visits").toString();
    assertThat(tool("stats", store)).containsPattern("log +[1-9]\\d* +2");
    assertThat(tool("dump-wal", store))
        .contains("merge \"visits\" + 0x0000000000000001")
        .contains("merge \"visits\" + 0x0000000000000002");
    assertThat(tool("dump-manifest", store)).contains("merge operator sum.v1");
    assertReadable(store);
  }

  private void assertReadable(String store) {
    tool("verify", store);
    assertThat(tool("repair", store, temporary.resolve("saved").toString()))
        .startsWith("what could be read is in ");
  }

  /** Returns the Java block of a page that contains a text. */
  private static String example(String page, String text) throws IOException {
    Path file = MarkdownSnippets.moduleDirectory().resolveSibling(page);
    return Arrays.stream(Files.readString(file).split("```"))
        .filter(block -> block.startsWith("java\n") && block.contains(text))
        .map(block -> block.substring("java\n".length()))
        .findFirst()
        .orElseThrow(() -> new AssertionError(file + " has no example with " + text));
  }

  private void run(String file, String program) throws IOException, InterruptedException {
    Files.writeString(temporary.resolve(file), program);
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                file)
            .directory(temporary.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(java.getInputStream().readAllBytes(), UTF_8);
    assertThat(java.waitFor()).as(output).isZero();
  }

  private static String tool(String... arguments) {
    StringWriter text = new StringWriter();
    CommandLine command = LsmTool.commandLine();
    command.setOut(new PrintWriter(text, true)).setErr(new PrintWriter(text, true));
    assertThat(command.execute(arguments)).as(text.toString()).isZero();
    return text.toString();
  }
}
