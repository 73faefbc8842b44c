package io.ashlar.contracts;

import io.ashlar.conventions.MarkdownSnippets;
import org.junit.jupiter.api.Test;

/** This needs no Redis, unlike the test whose code the page shows. */
class RedlockPageTest {
  @Test
  void pageShowsTheTestedLocks() {
    MarkdownSnippets.assertTested(
        "../../docs/course/redlock.md", "../../extensions/coordination/src/test/java");
  }
}
