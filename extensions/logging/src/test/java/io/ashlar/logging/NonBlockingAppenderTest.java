package io.ashlar.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.recovery.ResilientOutputStreamBase;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.TriggeringPolicyBase;
import ch.qos.logback.core.spi.FilterReply;
import ch.qos.logback.core.status.Status;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MarkerFactory;

@Timeout(120)
class NonBlockingAppenderTest {
  private final LoggerContext context = Logs.context();
  private final Logger log = context.getLogger("app");
  private final NonBlockingAppender appender = new NonBlockingAppender();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final Disk disk = new Disk();

  /** Its writes hang until it is released. */
  private static final class Disk extends UnsynchronizedAppenderBase<ILoggingEvent> {
    final CompletableFuture<Void> entered = new CompletableFuture<>();
    final CompletableFuture<Void> released = new CompletableFuture<>();
    final List<ILoggingEvent> written = new CopyOnWriteArrayList<>();

    @Override
    protected void append(ILoggingEvent event) {
      entered.complete(null);
      released.join();
      if (event.getMessage().equals("fatal")) {
        Thread.currentThread().interrupt();
        throw new AssertionError("a broken appender");
      }
      written.add(event);
    }

    List<String> messages() {
      return written.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
  }

  private void start(Appender<ILoggingEvent> destination) {
    destination.setContext(context);
    destination.start();
    appender.setContext(context);
    appender.setName("JSON");
    appender.setMaxQueueSize(FileSize.valueOf("16KB"));
    appender.setStopTimeout(Duration.buildByMinutes(1));
    appender.addAppender(destination);
    appender.start();
    log.addAppender(appender);
    context.getLogger("other").addAppender(new Disk()); // The meters ignore it.
    new LoggingMetrics(context).bindTo(registry);
  }

  private void startWithAHangingDisk() {
    start(disk);
    log.info("first");
    disk.entered.join();
  }

  private void drain() {
    disk.released.complete(null);
    appender.stop();
  }

  private double lost(String level) {
    return registry.get("ashlar.logging.lost").tag("level", level).functionCounter().count();
  }

  @AfterEach
  void stop() {
    drain();
  }

  @Test
  void lostLinesAreCountedAndReportedAndErrorsSurvive() {
    startWithAHangingDisk();
    assertThat(lost("info")).isZero();

    IntStream.range(0, 1_000).forEach(i -> log.info("request {}", i));
    IntStream.range(0, 20).forEach(i -> log.error("failure {}", i));
    assertThat(registry.get("ashlar.logging.queue").gauge().value()).isBetween(15_000.0, 16_384.0);
    drain();

    long lost = 1_000 - disk.messages().stream().filter(line -> line.startsWith("request")).count();
    assertThat(lost).isGreaterThan(900);
    assertThat(lost("info")).isEqualTo(lost);
    assertThat(lost("error")).isZero();
    assertThat(disk.messages())
        .containsSequence(IntStream.range(0, 20).mapToObj(i -> "failure " + i).toList())
        .last()
        .asString()
        .startsWith(lost + " log lines were lost");
  }

  @Test
  void lowestLevelIsEvictedFirstAndErrorsAreBoundedToo() {
    startWithAHangingDisk();

    log.warn("w");
    log.debug("d");
    while (appender.lostLines() == 0) {
      log.error("e");
    }
    assertThat(List.of(lost("debug"), lost("warn"))).containsExactly(1.0, 0.0);

    IntStream.range(0, 3).forEach(i -> log.error("e"));
    assertThat(List.of(lost("warn"), lost("error"))).containsExactly(1.0, 2.0);
  }

  @Test
  void linesKeepTheirOrderAndTheMessageAndMdcOfTheirTime() {
    startWithAHangingDisk();
    List<String> cart = new ArrayList<>(List.of("tea"));
    context.getMDCAdapter().put("user", "ann");

    log.atWarn()
        .addKeyValue("cart", cart)
        .addMarker(MarkerFactory.getMarker("AUDIT"))
        .log("has {}", cart);
    log.error("huge", new Exception("x".repeat(1_000_000)));
    log.debug("last");
    cart.clear();
    context.getMDCAdapter().clear();
    drain();

    assertThat(disk.messages()).containsExactly("first", "has [tea]", "huge", "last");
    ILoggingEvent line = disk.written.get(1);
    assertThat(line.getKeyValuePairs().get(0).value).isSameAs(cart);
    assertThat(line.getMDCPropertyMap()).containsEntry("user", "ann");
    assertThat(line.getThreadName()).isEqualTo(Thread.currentThread().getName());
    assertThat(line.getMarkerList()).hasSize(1);
    assertThat(disk.isStarted()).isFalse();
  }

  @Test
  void everyLineOfManyThreadsIsWrittenOrCounted() {
    start(disk);
    disk.released.complete(null);

    IntStream.range(0, 5_000)
        .parallel()
        .forEach(i -> log.atLevel(org.slf4j.event.Level.values()[i % 4]).log("line"));
    drain();

    assertThat(disk.messages().stream().filter("line"::equals).count() + appender.lostLines())
        .isEqualTo(5_000);
  }

  @Test
  void linesOnAFullDiskAreCounted() {
    assumeTrue(Files.exists(Path.of("/dev/full")), "needs /dev/full");
    FileAppender<ILoggingEvent> file = new FileAppender<>();
    file.setFile("/dev/full");
    file.setEncoder(new JsonLineEncoder());
    start(file);

    IntStream.range(0, 10).forEach(i -> log.error("failure {}", i));
    appender.stop();

    assertThat(lost("error")).isEqualTo(10);
  }

  @Test
  void linesForAFileThatCannotBeOpenedAreCounted() {
    start(new FileAppender<>());

    log.warn("a");
    appender.stop();

    assertThat(lost("warn")).isEqualTo(1);
  }

  @Test
  void writerSurvivesAnErrorAndAnInterrupt() {
    start(disk);
    disk.released.complete(null);

    log.info("fatal");
    await().until(() -> appender.lostLines() == 1);
    log.info("next");
    drain();

    assertThat(disk.written)
        .extracting(ILoggingEvent::getLevel)
        .containsExactly(Level.INFO, Level.WARN);
  }

  @Test
  void stopIsBoundedAndKeepsTheInterruptFlag() {
    startWithAHangingDisk();
    appender.setStopTimeout(Duration.buildByMilliseconds(0));
    log.info("second");

    Thread.currentThread().interrupt();
    appender.stop();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(appender.lostLines()).isEqualTo(1);
  }

  @Test
  void mistakesAreNamed() {
    appender.setContext(context);
    appender.start();
    appender.addAppender(disk);
    appender.setMaxQueueSize(FileSize.valueOf("256"));
    appender.start();

    assertThat(appender.isStarted()).isFalse();
    assertThat(context.getStatusManager().getCopyOfStatusList())
        .extracting(Status::getMessage)
        .anyMatch(message -> message.contains("exactly one appender-ref"))
        .anyMatch(message -> message.contains("256 bytes"));
  }

  @Test
  void attachesAndDetachesAsLogbackExpects() {
    disk.setName("disk");
    appender.addAppender(disk);

    assertThat(appender.getAppender("disk")).isSameAs(disk);
    assertThat(appender.isAttached(disk)).isTrue();
    assertThat(appender.detachAppender("other")).isFalse();
    assertThat(appender.detachAppender(disk)).isTrue();
    appender.detachAndStopAllAppenders();
    new LoggingMetrics().bindTo(registry);
    assertThat(lost("error")).isZero();
  }

  private FileAppender<ILoggingEvent> fileAppender(Path file) {
    FileAppender<ILoggingEvent> destination = new FileAppender<>();
    destination.setName("file");
    destination.setFile(file.toString());
    destination.setEncoder(new JsonLineEncoder());
    return destination;
  }

  @Test
  void fileIsOpenedAgainAfterARepairARenameAndATornLine(@TempDir Path folder) throws IOException {
    Path file = Files.createDirectory(folder.resolve("a.json"));
    start(fileAppender(file));
    appender.onExit(); // From now on, each call waits for its line.
    log.error("lost");
    Files.delete(file);
    Files.writeString(file, "{\"torn");

    log.info("repaired");
    Path rotated = Files.move(file, folder.resolve("a.1"));
    log.atInfo().addMarker(MarkerFactory.getMarker("AUDIT")).log("renamed");

    assertThat(Files.readString(rotated))
        .startsWith("{\"torn\n{")
        .contains("repaired", "1 log lines were lost");
    assertThat(Logs.read(file))
        .singleElement()
        .asString()
        .contains("renamed", "\"tags\":[\"AUDIT\"]");
  }

  /** Logback stays started without a stream, so all later lines were once lost without a count. */
  @Test
  void fileThatCannotBeOpenedAtARotationIsOpenedAgain(@TempDir Path folder) {
    AtomicBoolean hasDescriptors = new AtomicBoolean(true);
    RollingFileAppender<ILoggingEvent> file =
        new RollingFileAppender<>() {
          @Override
          public void openFile(String name) throws IOException {
            if (!hasDescriptors.get()) {
              throw new IOException("Too many open files");
            }
            super.openFile(name);
          }
        };
    rotateAtEachError(file, folder);
    start(file);
    appender.onExit(); // From now on, each call waits for its line.

    hasDescriptors.set(false);
    log.error("rotates");
    hasDescriptors.set(true);
    log.info("recovered");

    assertThat(folder.resolve("a.json")).content().contains("recovered", "1 log lines were lost");
  }

  private void rotateAtEachError(RollingFileAppender<ILoggingEvent> file, Path folder) {
    file.setName("file");
    file.setFile(folder.resolve("a.json").toString());
    file.setEncoder(new JsonLineEncoder());
    FixedWindowRollingPolicy archives = new FixedWindowRollingPolicy();
    archives.setContext(context);
    archives.setParent(file);
    archives.setFileNamePattern(folder.resolve("a.%i").toString());
    archives.start();
    file.setRollingPolicy(archives);
    TriggeringPolicyBase<ILoggingEvent> atAnError =
        new TriggeringPolicyBase<>() {
          @Override
          public boolean isTriggeringEvent(File active, ILoggingEvent event) {
            return event.getLevel().equals(Level.ERROR);
          }
        };
    atAnError.start();
    file.setTriggeringPolicy(atAnError);
  }

  /** The first failure of the new file once went unnoticed, and so did the following ones. */
  @Test
  void linesAfterARotationOnAFullDiskAreCounted(@TempDir Path folder) {
    assumeTrue(Files.exists(Path.of("/dev/full")), "needs /dev/full");
    AtomicBoolean isFull = new AtomicBoolean();
    RollingFileAppender<ILoggingEvent> file =
        new RollingFileAppender<>() {
          @Override
          public void openFile(String name) throws IOException {
            super.openFile(isFull.get() ? "/dev/full" : name);
          }
        };
    rotateAtEachError(file, folder);
    start(file);
    isFull.set(true);

    log.error("rotates");
    log.info("follows");
    appender.stop();

    assertThat(List.of(lost("error"), lost("info"))).containsExactly(1.0, 1.0);
  }

  /** The line was once appended to the fragment, which made it invalid without counting a loss. */
  @Test
  void firstLineAfterAPartialWriteStartsOnItsOwnLine(@TempDir Path folder) throws IOException {
    Path path = folder.resolve("a.json");
    FileAppender<ILoggingEvent> file = fileAppender(path);
    start(file);
    appender.onExit(); // From now on, each call waits for its line.
    log.info("first");
    Files.writeString(path, "{\"torn", StandardOpenOption.APPEND);
    ((ResilientOutputStreamBase) file.getOutputStream()).postIOFailure(new IOException("full"));

    log.info("dropped while Logback recovers");
    log.info("recovered");

    assertThat(path).content().contains("{\"torn\n{", "recovered", "1 log lines were lost");
  }

  /** The lines once went to the deleted file. */
  @Test
  void fileThatIsDeletedBeforeItsFirstLineIsOpenedAgain(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("a.json");
    start(fileAppender(file));

    Files.delete(file);
    log.error("first");
    appender.stop();

    assertThat(file).content().contains("first");
  }

  /** Nothing stops the destination at the exit, so its buffer was once lost. */
  @Test
  void bufferedDestinationIsFlushedAtTheExit(@TempDir Path folder) {
    FileAppender<ILoggingEvent> file = fileAppender(folder.resolve("a.json"));
    file.setImmediateFlush(false);
    start(file);

    log.error("last");
    appender.onExit();

    assertThat(folder.resolve("a.json")).content().contains("last");
  }

  /** An interrupt was once taken for a hanging disk, after which no hook waited for its lines. */
  @Test
  void interruptedThreadWaitsForItsLineDuringTheExit() {
    start(disk);
    appender.onExit();
    CompletableFuture<Boolean> keptItsFlag = new CompletableFuture<>();
    Thread worker =
        new Thread(() -> {
          Thread.currentThread().interrupt();
          log.warn("interrupted");
          keptItsFlag.complete(Thread.interrupted());
        });

    worker.start();
    await().until(() -> worker.getState() == Thread.State.TIMED_WAITING || !worker.isAlive());
    assertThat(keptItsFlag).isNotDone();
    disk.released.complete(null);

    assertThat(keptItsFlag.join()).isTrue();
    assertThat(disk.messages()).containsExactly("interrupted");
  }

  @Test
  void failureOfAnEncoderIsCountedBeyondAReconfiguration(@TempDir Path folder) {
    FileAppender<ILoggingEvent> file = fileAppender(folder.resolve("a"));
    file.setEncoder(
        new PatternLayoutEncoder() {
          @Override
          public byte[] encode(ILoggingEvent event) {
            throw new IllegalStateException("a duplicate key");
          }
        });
    start(file);

    IntStream.range(0, 7).forEach(i -> log.error("failure"));
    context.reset();

    assertThat(lost("error")).isEqualTo(7);
  }

  @Test
  void failureOfTheConsoleIsCounted() throws IOException {
    PrintStream original = System.out;
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    System.setOut(new PrintStream(closed));
    try {
      ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
      console.setEncoder(new JsonLineEncoder());
      start(console);
      log.error("a");
      log.error("b");
      appender.stop();
    } finally {
      System.setOut(original);
    }

    assertThat(lost("error")).isEqualTo(1);
  }

  @Test
  void eventHasItsExceptionAndOnRequestItsCaller() {
    appender.setIncludeCallerData(true);
    start(disk);

    log.error("a", new IOException("b"));
    drain();

    assertThat(disk.written.get(0).getCallerData()[0].getClassName())
        .isEqualTo(getClass().getName());
    assertThat(disk.written.get(0).getThrowableProxy()).isInstanceOf(ThrowableProxy.class);
  }

  @Test
  void destinationThatLogsDoesNotFeedItself() {
    List<String> written = new CopyOnWriteArrayList<>();
    start(
        new UnsynchronizedAppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            log.info("sent");
            written.add(event.getMessage());
          }
        });

    log.info("a");
    await().until(() -> !written.isEmpty());
    drain();

    assertThat(written).containsExactly("a");
  }

  /** Spring Boot's encoder rejects a copy of an exception, so each error was once lost. */
  @Test
  void filterAndEncoderGetTheWholeEventOnceBeforeItsValuesChange(@TempDir Path folder) {
    FileAppender<ILoggingEvent> file = fileAppender(folder.resolve("log"));
    file.addFilter(
        new Filter<>() {
          @Override
          public FilterReply decide(ILoggingEvent event) {
            return event.getArgumentArray() == null ? FilterReply.DENY : FilterReply.NEUTRAL;
          }
        });
    file.setEncoder(
        new EchoEncoder<>() {
          @Override
          public byte[] encode(ILoggingEvent event) {
            Throwable failure = ((ThrowableProxy) event.getThrowableProxy()).getThrowable();
            return List.of(event.getMessage(), event.getArgumentArray()[0], failure)
                .toString()
                .getBytes(UTF_8);
          }
        });
    start(file);
    List<String> cart = new ArrayList<>(List.of("tea"));

    log.error("denied");
    log.error("cannot pay {}", cart, new IOException("reset"));
    cart.clear();
    appender.stop();

    assertThat(folder.resolve("log"))
        .hasContent("[cannot pay {}, [tea], java.io.IOException: reset]");
    assertThat(appender.lostLines()).isZero();
  }
}
