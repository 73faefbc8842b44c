package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkdownLinksTest {
  @TempDir private Path directory;

  @Test
  void acceptsFilesHeadingsAndOtherSites() throws IOException {
    Files.writeString(directory.resolve("other.md"), "## Reads, writes & `scans`\n");

    assertThatCode(() ->
            check(
                """
                # One page
                [this](#one-page), [that](other.md), [there](other.md#reads-writes--scans),
                [elsewhere](https://example.org/missing)
                """))
        .doesNotThrowAnyException();
  }

  @Test
  void listsAllBrokenLinks() throws IOException {
    Files.writeString(directory.resolve("other.md"), "```\n# a comment\n```\n");

    assertThatThrownBy(
            () -> check("[a](missing.md), [b](other.md), [c](#missing), [d](other.md#a-comment)"))
        .isInstanceOf(AssertionError.class)
        .hasMessageEndingWith(": missing.md, #missing, other.md#a-comment");
  }

  @Test
  void rejectsAPageWithoutLinks() {
    assertThatThrownBy(() -> check("[elsewhere](https://example.org)"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("has no links");
  }

  private void check(String text) throws IOException {
    Path page = directory.resolve("page.md");
    Files.writeString(page, text);
    MarkdownLinks.assertValid(page.toString());
  }
}
