package io.ashlar.examples.microblog.social;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.MatchResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrendsTest {
  @ParameterizedTest
  @CsvSource({
    "see https://example.org/a_(b), https://example.org/a_(b)",
    "(see https://example.org/a_(b))., https://example.org/a_(b)",
    "(https://example.org/a), https://example.org/a",
    "[https://example.org/?a[]=1], https://example.org/?a[]=1",
    "Is it https://example.org/a?!, https://example.org/a"
  })
  void linkKeepsBalancedBracketsOnly(String text, String link) {
    assertThat(Trends.LINK.matcher(text).results().map(MatchResult::group)).containsExactly(link);
  }
}
