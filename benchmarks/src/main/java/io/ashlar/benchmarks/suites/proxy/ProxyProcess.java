package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.benchmarks.harness.Effort;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.load.Readiness;
import io.ashlar.benchmarks.harness.load.ServerProcess;
import io.ashlar.benchmarks.suites.echo.Echo;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Starts a proxy as a child of this JVM, with the class path of this JVM if it needs one. */
final class ProxyProcess {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Effort ANY =
      new Effort("child", 1, 1, 2, Duration.ZERO, Duration.ofSeconds(1));

  private ProxyProcess() {}

  /** Returns a proxy that has served its first requests. */
  static ServerProcess start(String program, int origin) {
    return start(program, origin, Echo::check);
  }

  static ServerProcess start(String program, int origin, Readiness readiness) {
    try {
      return ServerProcess.start(
          ProxyProgram.valueOf(program).before(origin), session(), readiness, LIMIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static Session session() {
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    List<Path> entries = Stream.of(classPath.split(File.pathSeparator)).map(Path::of).toList();
    return new Session(
        ANY,
        Path.of(""),
        entries,
        Path.of(System.getProperty("java.io.tmpdir")),
        Path.of(System.getProperty("java.home")),
        List.of(),
        note -> {});
  }
}
