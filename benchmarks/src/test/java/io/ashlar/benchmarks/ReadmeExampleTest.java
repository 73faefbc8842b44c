package io.ashlar.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.cache.LocalCache;
import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.RegisterModel.Read;
import io.ashlar.testkit.history.RegisterModel.Write;
import io.ashlar.testkit.history.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples of the front page. They are in this module because it depends on all others. */
@Tag("jdk")
class ReadmeExampleTest {

  @Test
  void aCacheLoadsAKeyOnce() {
    // snippet: cache
    LocalCache<Long, String> names = Cache.builder().maximumSize(10_000).build(id -> "user " + id);

    String name = names.get(42L); // a miss: one load for all threads
    names.get(42L); // a hit

    System.out.println(name + ", " + names.stats().hits() + " hit"); // user 42, 1 hit
    // end
    assertThat(name).isEqualTo("user 42");
    assertThat(names.stats().hits()).isEqualTo(1);
  }

  @Test
  void aStaleReadIsNotLinearizable() {
    // snippet: linearizability
    var recorder = new HistoryRecorder<RegisterModel.Input<Integer>, Reply<Integer>>();
    var write = recorder.invoke(0, new Write<>(1));
    recorder.invoke(1, new Read<>()).ok(Reply.value(1)); // the write has taken effect
    recorder.invoke(2, new Read<>()).ok(Reply.value(0)); // so a later read must not return 0
    write.ok(Reply.done());

    var checker = LinearizabilityChecker.ofDefaults(new RegisterModel<>(0));
    System.out.println(checker.check(recorder.history()).kind()); // VIOLATION
    // end
    assertThat(checker.check(recorder.history()).kind()).hasToString("VIOLATION");
  }

  @Test
  void theReadmeShowsWhatRunsHere() {
    MarkdownSnippets.assertTested("../README.md", "src/test/java");
  }
}
