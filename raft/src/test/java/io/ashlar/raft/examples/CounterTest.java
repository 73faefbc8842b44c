package io.ashlar.raft.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.raft.LocalMembers;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the counter of the README three times. */
class CounterTest {
  @Test
  void eachMemberGetsAnotherNumber(@TempDir Path directory) throws InterruptedException {
    String[] names = {"alpha", "beta", "gamma"};
    String members = String.join(",", LocalMembers.members(names));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    ExecutorService programs = Executors.newCachedThreadPool();
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      for (String name : names) {
        programs.submit(() -> {
          Counter.main(new String[] {name, members, directory.toString()});
          return null;
        });
      }

      await()
          .untilAsserted(() ->
              assertThat(output.toString(UTF_8)).contains("counted 1", "counted 2", "counted 3"));
    } finally {
      System.setOut(console);
      programs.shutdownNow();
      programs.awaitTermination(1, TimeUnit.MINUTES);
    }
  }
}
