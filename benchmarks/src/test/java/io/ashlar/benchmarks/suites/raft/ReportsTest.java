package io.ashlar.benchmarks.suites.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import io.ashlar.benchmarks.suites.raft.WritingMember.Commit;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How the members of a cluster report to the measurement. */
class ReportsTest {
  @Test
  void failedPutEndsTheLoop() {
    CompletableFuture<Long> put = CompletableFuture.failedFuture(new IllegalStateException("full"));
    ClosedLoop.Calls calls = Cluster.calls(callback -> Puts.report(put, callback));

    assertThatThrownBy(() -> ClosedLoop.run(calls, 1, 1)).rootCause().hasMessageEndingWith("full");
  }

  @Test
  void onlyLinesOfCommitsAreParsed() {
    Commit commit = new Commit(7, 1_000, "m0");

    assertThat(Commit.parse(commit.line())).hasValue(commit);
    assertThat(Commit.parse("m0 is the leader")).isEmpty();
  }
}
