package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestedTrapsTest {
  @TempDir private Path directory;

  @BeforeEach
  void writeATest() throws IOException {
    Path tests = Files.createDirectories(directory.resolve("tests/queue"));
    Files.writeString(
        tests.resolve("QueueTest.java"),
        """
        class QueueTest {
          @Test
          void keepsOrder() {}
        }
        """);
  }

  @Test
  void acceptsRowsThatNameTestsThatExist() {
    assertThatCode(() -> check("| two are swapped | `QueueTest.keepsOrder` |"))
        .doesNotThrowAnyException();
  }

  @Test
  void rejectsATestThatDoesNotExist() {
    assertThatThrownBy(() -> check("| one is lost | `QueueTest.keepsAll` |"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("`QueueTest.keepsAll` does not exist")
        .hasMessageEndingWith("| one is lost | `QueueTest.keepsAll` |");
    assertThatThrownBy(() -> check("| one is lost | `StackTest.keepsOrder` |"))
        .hasMessageContaining("`StackTest.keepsOrder` does not exist");
  }

  @Test
  void rejectsARowWithoutTest() {
    assertThatThrownBy(() -> check("| one is lost | we are careful |"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("no test is named");
  }

  @Test
  void rejectsAPageWithoutRows() {
    assertThatThrownBy(() -> check(""))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("has no table");
  }

  private void check(String row) throws IOException {
    Path page = directory.resolve("traps.md");
    Files.writeString(page, "# Traps\n\n| trap | test |\n|---|---|\n" + row + "\n");
    TestedTraps.assertTested(page.toString(), directory.resolve("tests").toString());
  }
}
