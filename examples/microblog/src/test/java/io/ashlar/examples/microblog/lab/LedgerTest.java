package io.ashlar.examples.microblog.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {
  private static final Ledger.Entry OLD = new Ledger.Entry(1, "old");
  private static final Ledger.Entry NEW = new Ledger.Entry(2, "new");

  private final Ledger ledger = new Ledger(List.of("ann", "bob"), Duration.ofNanos(60));

  @Test
  void missingPostIsLateDuringTheGracePeriodAndLostAfterIt() {
    ledger.acknowledge(OLD, 0);
    ledger.acknowledge(NEW, 0);
    List.of("ann", "bob")
        .forEach(reader ->
            assertThat(ledger.judge(new Ledger.Walk(reader, 59, List.of(OLD), true))).isEqualTo(1));
    assertThat(ledger.verdict()).isEqualTo(new Ledger.Verdict(2, 1, 0, 0));

    ledger.judge(new Ledger.Walk("bob", 60, List.of(OLD), false));
    ledger.judge(new Ledger.Walk("bob", 61, List.of(NEW, OLD), true));

    assertThat(ledger.verdict())
        .as("a later return does not undo the loss")
        .isEqualTo(new Ledger.Verdict(2, 0, 1, 0));
  }

  @Test
  void postBelowTheLastPageIsNotJudged() {
    ledger.acknowledge(OLD, 0);

    ledger.judge(new Ledger.Walk("ann", 100, List.of(NEW), false));
    assertThat(ledger.verdict().lost()).isZero();
    ledger.judge(new Ledger.Walk("ann", 100, List.of(NEW), true));
    assertThat(ledger.verdict().lost()).isEqualTo(1);
  }
}
