package io.ashlar.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("jdk")
@Tag("long")
class ChildJvmTest {
  /** The exit code of what signal 9 has ended, or TerminateProcess. */
  private static final int KILLED = OS.WINDOWS.isCurrentOs() ? 1 : 128 + 9;

  @TempDir private Path directory;

  @Test
  void runsAMainClassOnTheSameClassPathWithArguments() {
    try (ChildJvm child = quick().jvmArguments("-Dcolour=green").arguments("a", "b c").start()) {
      child.send("arguments");
      child.send("property colour");
      child.send("property java.home");
      child.endInput();

      assertThat(child.awaitExit()).isZero();
      assertThat(child.acknowledged())
          .containsExactly("a,b c", "green", System.getProperty("java.home"));
    }
  }

  /** Fails if kill() is Process.destroy(), a SIGTERM. */
  @Test
  void killsSoThatNoShutdownHookRuns() {
    Path trace = directory.resolve("trace");
    try (ChildJvm child = quick().start()) {
      child.send("hook " + trace);
      child.send("say ready");
      child.awaitAcknowledged(1);

      assertThat(child.kill()).isEqualTo(KILLED);
    }
    assertThat(trace).doesNotExist();
  }

  /** Fails if kill() is Process.destroyForcibly(), which forgets what is still in the pipe. */
  @Test
  void losesNoLineThatWasPrintedBeforeTheKill() throws IOException {
    for (int i = 0; i < 5; i++) {
      Path printed = directory.resolve("printed-" + i);
      try (ChildJvm child = quick().start()) {
        child.send("count " + printed);
        child.awaitAcknowledged(1000);
        child.kill();

        assertThat(child.acknowledged())
            .hasSizeGreaterThanOrEqualTo(ByteBuffer.wrap(Files.readAllBytes(printed)).getInt());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "exit 0, it has exited with 0",
    "exit 137, it has exited with 137",
    "throw no disk, IllegalStateException: no disk"
  })
  void aChildThatHadEndedWasNotKilled(String how, String told) {
    try (ChildJvm child = quick().start()) {
      child.send("say done");
      child.send(how);
      child.awaitExit();

      assertThatThrownBy(child::killWhileItRuns)
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("child ended by itself before it was killed; it has exited with")
          .hasMessageContaining(told)
          .hasMessageContaining("output:\n  done\n");
    }
    try (ChildJvm child = quick().start()) {
      child.killWhileItRuns();
      assertThat(child.isAlive()).isFalse();
    }
  }

  @Test
  void aTornLastLineIsNotAcknowledged() {
    try (ChildJvm child = quick().start()) {
      child.send("say whole");
      child.send("say-half torn");
      child.send("exit 0");
      child.awaitExit();

      assertThat(child.acknowledged()).containsExactly("whole");
    }
  }

  /** Fails (the wait times out) if no thread reads the child's standard error. */
  @Test
  void aChildDoesNotBlockOnStandardError() {
    try (ChildJvm child = quick().start()) {
      child.send("shout");
      child.send("say done");

      assertThat(child.awaitAcknowledged(1)).containsExactly("done");
    }
  }

  @Test
  void noChildOutlivesItsTest() {
    ChildJvm child = quick().start();
    ProcessHandle handle = ProcessHandle.of(child.pid()).orElseThrow();
    assertThat(child.isAlive()).isTrue();

    child.close();
    child.close();

    assertThat(handle.isAlive()).isFalse();
    assertThat(child.isAlive()).isFalse();
  }

  /**
   * The parent is killed while the grandchild still starts, mostly, or when it runs. Fails if
   * ChildMain does not watch its parent, or (now and then) takes whatever parent it finds for the
   * one that started it.
   */
  @ParameterizedTest
  @ValueSource(strings = {"spawn", "spawn-and-wait"})
  void noChildOutlivesAParentThatIsKilled(String command) {
    try (ChildJvm parent = quick().start()) {
      parent.send(command);
      long pid = Long.parseLong(parent.awaitAcknowledged(1).get(0));
      ProcessHandle grandchild = ProcessHandle.of(pid).orElseThrow();

      parent.kill();

      Awaitility.await().atMost(20, TimeUnit.SECONDS).until(() -> !grandchild.isAlive());
    }
  }

  @Test
  void reportsTheOutputOfAChildThatExitsEarly() {
    try (ChildJvm child = quick().start()) {
      child.send("say one");
      child.send("throw out of luck");

      assertThatThrownBy(() -> child.awaitAcknowledged(2))
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("acknowledged 1 of 2 lines within PT2M")
          .hasMessageContaining(ScriptedChild.class.getName())
          .hasMessageContaining("\n  one\n");
      assertThat(child.awaitExit()).isEqualTo(1);
      assertThatThrownBy(() -> child.awaitAcknowledged(2))
          .hasMessageContaining("it has exited with 1")
          .hasMessageContaining("IllegalStateException: out of luck");
      assertThatThrownBy(() -> child.send("say more"))
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("took no input \"say more\"");
    }
  }

  @Test
  void failureOfATestShowsTheOutputOfItsClosedChild() {
    Throwable failure =
        catchThrowable(() ->
            ChildOutputOnFailure.run(() -> {
              try (ChildJvm child = quick().start()) {
                child.send("say no leader");
                child.awaitAcknowledged(1);
                throw new AssertionError("the test gives up");
              }
            }));

    assertThat(failure).hasMessage("the test gives up");
    assertThat(failure.getSuppressed())
        .anyMatch(report -> report.getMessage().contains("no leader"));
  }

  @Test
  void everyWaitHasATimeout() {
    try (ChildJvm child = quick().timeLimit(Duration.ofMillis(50)).start()) {
      assertThatThrownBy(() -> child.awaitAcknowledged(1))
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("acknowledged 0 of 1 lines within PT0.05S; it runs");
      assertThatThrownBy(child::awaitExit)
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("did not end within PT0.05S");
      // Fifty milliseconds are short for a death: not what this test is about.
      Awaitility.await().ignoreExceptions().until(() -> child.kill() > 0);
    }
  }

  /** Fails (it never ends) if send() writes on the calling thread. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aChildThatDoesNotReadWhatItIsSentIsKilledWhenTheTimeIsUp() {
    String line = "x".repeat(1 << 20);
    try (ChildJvm child = quick().arguments("deaf").timeLimit(Duration.ofSeconds(2)).start()) {
      assertThatThrownBy(() -> child.send(line))
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("took no input \"xxx")
          .hasMessageContaining("within PT2S; it runs");

      assertThat(child.awaitExit()).isNotZero();
      assertThatThrownBy(() -> child.send("more")).isInstanceOf(ChildProcessException.class);
    }
  }

  @Test
  void anInterruptDuringSendKillsTheChild() {
    String line = "x".repeat(1 << 20);
    try (ChildJvm child = quick().arguments("deaf").start()) {
      Thread.currentThread().interrupt();

      assertThatThrownBy(() -> child.send(line)).hasMessageContaining("interrupted");
      assertThat(Thread.interrupted()).isTrue();
      assertThat(child.awaitExit()).isNotZero();
    }
  }

  @Test
  void aTimeLimitMayBeInfinite() {
    try (ChildJvm child = quick().timeLimit(Duration.ofSeconds(Long.MAX_VALUE)).start()) {
      child.send("say patience");

      assertThat(child.awaitAcknowledged(1)).containsExactly("patience");
    }
  }

  @Test
  void anInterruptedWaitKillsTheChildAndKeepsTheInterrupt() {
    try (ChildJvm child = quick().start()) {
      Thread.currentThread().interrupt();

      assertThatThrownBy(() -> child.awaitAcknowledged(1))
          .isInstanceOf(ChildProcessException.class)
          .hasMessageContaining("interrupted");
      assertThat(Thread.interrupted()).isTrue();
      assertThat(child.awaitExit()).isNotZero();
    }
  }

  @Test
  void rejectsATimeLimitOutOfRange() {
    assertThatThrownBy(() -> quick().timeLimit(Duration.ofSeconds(-1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> quick().timeLimit(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("timeLimit=PT0S, must be > 0");
  }

  @Test
  void failureMessageShowsTheEndOfTheOutput() {
    try (ChildJvm child = quick().start()) {
      for (int i = 0; i < 30; i++) {
        child.send("say line " + i);
      }
      child.send("exit 3");
      assertThat(child.awaitExit()).isEqualTo(3);

      assertThatThrownBy(() -> child.awaitAcknowledged(31))
          .hasMessageContaining("... 10 lines, then\n  line 10\n")
          .hasMessageContaining("it has exited with 3");
      assertThat(child.acknowledged()).hasSize(30).isEqualTo(List.copyOf(child.acknowledged()));
    }
  }

  @Test
  void childWithItsOwnCollectorInheritsEveryOptionExceptTheCollector() {
    Map<String, String> inherited =
        Map.of(
            "JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -XX:ActiveProcessorCount=3",
            "JDK_JAVA_OPTIONS", "-XX:+UseParallelGC -XX:+PrintCommandLineFlags");

    try (ChildJvm child = quick().environment(inherited).start()) {
      child.send("exit 0");
      child.awaitSuccess();

      assertThat(child.acknowledged().get(0))
          .contains("-XX:+UseSerialGC", "-XX:ActiveProcessorCount=3");
    }
  }

  private static ChildJvm.Builder quick() {
    return ChildJvm.builder(ScriptedChild.class)
        .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto");
  }

  @Test
  void reportsTheOutputOfAChildThatFails() {
    try (ChildJvm child =
        ChildJvm.builder("no.Such")
            .javaHome(Path.of(System.getProperty("java.home")))
            .classPath(System.getProperty("java.class.path"))
            .start()) {
      assertThatThrownBy(child::awaitSuccess)
          .hasMessageContaining("ClassNotFoundException: no.Such");
    }
  }
}
