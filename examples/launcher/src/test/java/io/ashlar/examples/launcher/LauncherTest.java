package io.ashlar.examples.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.process.FreePorts;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Timeout(180)
@ExtendWith(ChildOutputOnFailure.class)
class LauncherTest {
  /** Appends to a file when it starts and when it is closed. */
  static final class Diary implements Node {
    private final Path file;

    Diary(Settings settings) throws IOException {
      file = Files.createDirectories(settings.directory()).resolve("diary");
      write(settings.text("NODE") + " " + settings.text("GREETING"));
    }

    private void write(String line) {
      try {
        Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      write("closed");
    }
  }

  /** Creates its logger when its class is initialized, as most nodes do. */
  static final class Talker implements Node {
    private static final Logger LOG = LoggerFactory.getLogger(Talker.class);

    Talker(Settings settings) {
      LOG.info("{} from the log", settings.text("GREETING"));
    }

    @Override
    public void close() {}
  }

  private static final Settings HELLO = Settings.none().with("GREETING", "hello");

  @TempDir Path directory;

  @Test
  void commandThatNeedsAMajorityToleratesOneStoppedNodeOfThree() {
    List<String> names = List.of("a", "b", "c");
    try (Launcher launcher = new Launcher(Settings.none().with("MODE", "threads"))) {
      names.forEach(name -> launcher.start(name, Diary.class, HELLO));
      launcher.awaitReady();

      launcher.kill("c");
      launcher.requireMajority(names);

      launcher.kill("b");
      assertThatThrownBy(() -> launcher.requireMajority(names))
          .hasMessage("b is down; type start b");
    }
  }

  @Test
  @Tag("long")
  void killedProcessRunsNoCodeAndRestartsWithItsFiles() {
    try (Launcher launcher = new Launcher(Settings.none().with("DIRECTORY", directory))) {
      launcher.start("a", Diary.class, HELLO);
      launcher.awaitReady();
      launcher.suspend("a");
      await().atMost(Duration.ofMinutes(1)).until(() -> launcher.probe("a") == State.SILENT);
      assertThatThrownBy(() -> launcher.requireAlive(List.of("a")))
          .hasMessage("a is suspended; type resume a");
      launcher.resume("a");

      launcher.kill("a");
      assertThat(launcher.describe()).startsWith("a is down, pid ");
      launcher.restart("a");

      assertThatThrownBy(() -> launcher.restart("a")).hasMessage("a is running");
      assertThat(launcher.describe()).startsWith("a is up, pid " + launcher.pid("a"));
    }
    assertThat(directory.resolve("a/diary")).hasContent("a hello\na hello\nclosed");
  }

  /** Is ready only when its partner has begun to start, as a member that needs a majority. */
  static final class Partner implements Node {
    static final CyclicBarrier BOTH = new CyclicBarrier(2);

    Partner(Settings unused) throws Exception {
      BOTH.await(1, TimeUnit.MINUTES);
    }

    @Override
    public void close() {}
  }

  @Test
  void nodesThatNeedEachOtherRestartTogether() {
    try (Launcher launcher = new Launcher(Settings.none().with("MODE", "threads"))) {
      launcher.start("a", Partner.class, Settings.none());
      launcher.start("b", Partner.class, Settings.none());
      launcher.awaitReady();
      launcher.kill("a", "b");

      launcher.restart("a", "b");
      assertThat(launcher.mode()).isEqualTo(Launcher.Mode.THREADS);

      assertThat(launcher.describe()).contains("a is up", "b is up");
    }
  }

  @ParameterizedTest
  @EnumSource
  void failedStartNamesItsCauseAndLeavesNoFiles(Launcher.Mode mode) {
    Launcher launcher = new Launcher(Settings.none().with("MODE", mode));
    try (launcher) {
      launcher.start("a", Diary.class, Settings.none());

      assertThatThrownBy(launcher::awaitReady)
          .hasMessageContaining(
              "Diary did not start: the environment variable EXAMPLE_GREETING is not set");
    }
    assertThat(launcher.directory()).doesNotExist();
    assertThatThrownBy(() -> launcher.restart("a")).hasMessage("the launcher is closed");
  }

  /** Starts a node, and waits to be killed. */
  static final class Parent {
    public static void main(String[] arguments) {
      Launcher launcher = new Launcher(Settings.none().with("DIRECTORY", arguments[0]));
      launcher.start("a", Diary.class, HELLO);
      launcher.awaitReady();
      System.out.println("ready");
      Waits.forever();
    }
  }

  @Test
  @Tag("long")
  void childEndsWhenTheLauncherIsKilled() {
    try (ChildJvm parent =
        ChildJvm.builder(Parent.class)
            .arguments(directory.toString())
            .timeLimit(Duration.ofMinutes(2))
            .start()) {
      parent.awaitAcknowledged(1);

      parent.kill();

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () -> assertThat(directory.resolve("a/diary")).hasContent("a hello\nclosed"));
    }
  }

  private String console(int exitCode, String input, String... arguments) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    Console.Example example =
        (console, launcher, settings) -> {
          launcher.start("a", Diary.class, HELLO);
          launcher.awaitReady();
          console.add("greet [NAME]", "greets", names -> "hello " + names);
          return () -> {};
        };
    int code =
        Console.run(
            example,
            Settings.none().with("MODE", "threads"),
            new BufferedReader(new StringReader(input)),
            new PrintStream(printed, true, UTF_8),
            arguments);
    assertThat(code).as(printed.toString(UTF_8)).isEqualTo(exitCode);
    return printed.toString(UTF_8);
  }

  @Test
  @Tag("long")
  void nodeWithAStaticLoggerLogsBelowTheErrorLevel() {
    try (Launcher launcher = new Launcher(Settings.none().with("DIRECTORY", directory))) {
      launcher.start("a", Talker.class, HELLO);
      launcher.awaitReady();

      assertThat(launcher.directory().resolve("a.log")).content().contains("hello from the log");
    }
  }

  @Test
  void promptContinuesAfterMistakes() {
    String printed =
        console(0, "\nkil a\nkill\nkill b\nsuspend a\nkill a\nps\nstart a\nhelp\ngreet\nquit\n");

    assertThat(printed)
        .containsSubsequence(
            "error: the commands are",
            "error: use kill NODE...",
            "error: b is none of the nodes [a]",
            "error: only a process can be suspended",
            "killed",
            "a is down",
            "started",
            "greet [NAME]",
            "hello []");
  }

  @Test
  void argumentsAreOneCommandWithAnExitCode() {
    assertThat(console(0, "", "greet", "Ada")).isEqualToIgnoringNewLines("hello [Ada]");
    assertThat(console(1, "", "start", "a")).contains("a is running");
    assertThat(console(2, "", "greet", "Ada", "Bob")).contains("use greet [NAME]");
  }

  @Test
  void wrongSettingIsNamedWithWhatIsExpected() {
    Settings wrong =
        Settings.none().with("PORT", "70000").with("TIMEOUT_SECONDS", "10s").with("MODE", "x");

    assertThatThrownBy(() -> wrong.port(1))
        .hasMessage("EXAMPLE_PORT=70000 must be a whole number from 1 to 65535");
    assertThatThrownBy(() -> wrong.with("PORT", "-1").port(1))
        .hasMessageStartingWith("EXAMPLE_PORT=-1 must");
    assertThatThrownBy(wrong::timeout)
        .hasMessageStartingWith("EXAMPLE_TIMEOUT_SECONDS=10s must be a positive");
    assertThatThrownBy(() -> new Launcher(wrong))
        .hasMessage("EXAMPLE_MODE=x must be one of [processes, threads]");
    assertThat(wrong.seconds("ABSENT", 0.25)).hasMillis(250);
    assertThat(wrong.withDefault("MODE", "threads").text("MODE")).isEqualTo("x");
    assertThat(wrong.number("ABSENT", 7, 9)).isEqualTo(7);
  }

  @Test
  void portInUseIsNamed() throws IOException {
    int port = FreePorts.nextRange(2);
    try (ServerSocket taken = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
      assertThat(Settings.none().freePorts(port, 1)).isEqualTo(port);
      assertThatThrownBy(() -> Settings.none().freePorts(port, 2))
          .hasMessageStartingWith(
              "port " + taken.getLocalPort() + " is not available; set EXAMPLE_PORT");
    }
  }

  @Test
  void loadReportsTheFailureOfAThread() {
    AtomicInteger steps = new AtomicInteger();
    Load load =
        new Load(
            1,
            Duration.ZERO,
            () -> {
              if (steps.incrementAndGet() == 3) {
                throw new IOException("the third step");
              }
            });

    load.awaitSteps(1_000);

    assertThatThrownBy(load::close).hasRootCauseMessage("the third step");
  }

  @Test
  void stateOfAServerIsProbedAndNotRemembered() throws IOException {
    ServerSocket server = new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
    List<String> calls = new ArrayList<>();
    try (Launcher launcher = new Launcher(Settings.none())) {
      launcher.adopt(
          "db", server.getLocalPort(), () -> calls.add("kill"), () -> calls.add("start"));
      try (server) {
        Waits.untilListening("db", server.getLocalPort());
        assertThat(launcher.probe("db")).as("only the kernel accepts").isEqualTo(State.SILENT);
        new Thread(() -> hangUpOnEachClient(server)).start();
        await().atMost(Duration.ofMinutes(1)).until(() -> launcher.probe("db") == State.UP);
        assertThatThrownBy(() -> launcher.restart("db")).hasMessage("db is running");
        assertThatThrownBy(() -> launcher.suspend("db")).hasMessageContaining("only be killed");
      }

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> launcher.describe().startsWith("db is down"));
      launcher.restart("db");
      assertThat(calls).containsExactly("kill", "start");
    }
  }

  private static void hangUpOnEachClient(ServerSocket server) {
    try {
      while (true) {
        server.accept().close();
      }
    } catch (IOException closed) {
      // The test has ended the server.
    }
  }

  @Test
  void stoppedNodeKeepsItsFilesAndRemovedNodeLosesThem() {
    try (Launcher launcher = new Launcher(Settings.none().with("MODE", "threads"))) {
      launcher.start("a", Diary.class, HELLO);
      launcher.awaitReady();

      launcher.stop("a");
      assertThat(launcher.directory().resolve("a/diary")).hasContent("a hello\nclosed");

      launcher.remove("a");
      assertThat(launcher.directory().resolve("a")).doesNotExist();
      assertThat(launcher.names()).isEmpty();
      assertThat(launcher.probe("a")).isEqualTo(State.DOWN);
    }
  }

  /** Conda sets HOST, which must not move the microblog's ports off loopback. */
  @Test
  void variablesWithoutThePrefixAreIgnored() {
    assertThat(Settings.ofEnvironment().text("PATH", "ignored")).isEqualTo("ignored");
    assertThat(HELLO.asMap()).containsOnlyKeys("EXAMPLE_GREETING");
  }

  @Test
  void waitsFollowTheTimeoutAndSayHowToRaiseIt() {
    assertThat(Settings.none().maxWait()).hasMinutes(2);
    assertThat(Settings.none().with("TIMEOUT_SECONDS", 60).maxWait()).hasMinutes(12);
    assertThatThrownBy(() -> Waits.until(() -> "n2 is ready", Duration.ZERO, () -> false))
        .hasMessageContainingAll("n2 is ready", "EXAMPLE_TIMEOUT_SECONDS");
  }

  @Test
  void retryRepeatsAStepUntilItSucceeds() {
    AtomicInteger attempts = new AtomicInteger();

    Waits.retry(
        "the second attempt",
        () -> {
          if (attempts.incrementAndGet() < 2) {
            throw new IOException("not yet");
          }
        });

    assertThat(attempts).hasValue(2);
  }
}
