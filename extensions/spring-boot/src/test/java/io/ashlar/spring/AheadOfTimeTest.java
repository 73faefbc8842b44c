package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** Does what {@code process-aot} does, compiles the result, and starts it. */
@Tag("long")
class AheadOfTimeTest {
  @Test
  void processedApplicationStarts(@TempDir Path folder) throws IOException {
    int port = FreePorts.next();
    String out = folder.toString();
    String[] properties =
        Stream.of(
                "cache.enabled=true",
                "guards.stock.retry.enabled=true",
                "http.services.a.addresses=localhost:1",
                "rpc.server.port=" + port,
                "rpc.clients.remote.timeout=1m",
                "rpc.clients.remote.addresses=localhost:" + port,
                "rpc.clients.remote.services=" + ProcessedApplication.Stock.class.getName())
            .map(property -> "--ashlar." + property)
            .toArray(String[]::new);
    // The hints of Spring Kafka 3 name a class that the Kafka client of this build no longer has.
    // Without Spring Cloud, this test also shows that the starter does not need it.
    String classPath =
        Stream.of(
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"))
                    .split(File.pathSeparator))
            .filter(entry -> !entry.contains("spring-kafka") && !entry.contains("spring-cloud"))
            .collect(Collectors.joining(File.pathSeparator, out + File.pathSeparator, ""));

    run(
        ChildJvm.builder(SpringApplicationAotProcessor.class)
            .classPath(classPath)
            .jvmArguments("-XX:TieredStopAtLevel=1")
            .arguments(
                Stream.concat(
                        Stream.of(
                            ProcessedApplication.class.getName(), out, out, out, "example", "shop"),
                        Stream.of(properties))
                    .toArray(String[]::new)));
    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(
              ToolProvider.getSystemJavaCompiler()
                  .run(
                      null,
                      null,
                      null,
                      Stream.concat(
                              Stream.of("-proc:none", "-cp", classPath),
                              files.map(Path::toString).filter(name -> name.endsWith(".java")))
                          .toArray(String[]::new)))
          .isZero();
    }
    run(
        ChildJvm.builder(ProcessedApplication.class)
            .classPath(classPath)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-Dspring.aot.enabled=true")
            .arguments(properties));
  }

  private static void run(ChildJvm.Builder builder) {
    try (ChildJvm child = builder.timeLimit(Duration.ofMinutes(5)).start()) {
      child.awaitSuccess();
    }
  }
}
