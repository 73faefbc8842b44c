package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarkdownTestNamesTest {
  @TempDir private Path directory;

  @Test
  void acceptsExistingTestsAndTablesWithoutAny() {
    assertThatCode(() -> check("`QueueTest.keepsOrder`\n\n| size |\n|---|\n| 1 GB |"))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"`QueueTest.keepsAll`", "`StackTest.keepsOrder`"})
  void rejectsATestThatDoesNotExist(String name) {
    assertThatThrownBy(() -> check("| one is lost | " + name + " |"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(name + " does not exist");
  }

  private void check(String page) throws IOException {
    Files.writeString(
        directory.resolve("QueueTest.java"), "class QueueTest { void keepsOrder() {} }");
    MarkdownTestNames.assertExist(
        Files.writeString(directory.resolve("page.md"), page).toString(), directory.toString());
  }
}
