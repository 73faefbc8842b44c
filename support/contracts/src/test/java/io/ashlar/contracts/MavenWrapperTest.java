package io.ashlar.contracts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The original wrapper fails its checksum on a machine without unzip. An update would bring that
 * back.
 */
@DisabledOnOs(OS.WINDOWS)
class MavenWrapperTest {
  @TempDir Path directory;

  @Test
  void installsMavenWithoutUnzip() throws Exception {
    byte[] archive = archiveOfAFakeMaven();
    String checksum =
        HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));

    assertThat(runWrapper(archive, checksum)).contains("Maven has started");
  }

  @Test
  void stillChecksTheChecksum() throws Exception {
    assertThat(runWrapper(archiveOfAFakeMaven(), "0".repeat(64)))
        .contains("Failed to validate")
        .doesNotContain("Maven has started");
  }

  private String runWrapper(byte[] archive, String checksum) throws Exception {
    Path download = Files.write(directory.resolve("apache-maven-0-bin.zip"), archive);
    Files.writeString(
        Files.createDirectories(directory.resolve(".mvn/wrapper"))
            .resolve("maven-wrapper.properties"),
        "distributionUrl=" + download.toUri() + "\ndistributionSha256Sum=" + checksum + "\n");
    Path wrapper = Files.copy(Path.of("../../mvnw"), directory.resolve("mvnw"));
    ProcessBuilder shell = new ProcessBuilder("sh", wrapper.toString()).redirectErrorStream(true);
    shell.environment().clear();
    shell.environment().put("PATH", toolsOfABareMachine().toString());
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("HOME", directory.toString());
    return new String(shell.start().getInputStream().readAllBytes(), UTF_8);
  }

  private Path toolsOfABareMachine() throws IOException {
    Path tools = Files.createDirectory(directory.resolve("tools"));
    for (String name :
        "basename cat chmod dirname mkdir mktemp mv rm sha256sum shasum tar tr uname".split(" ")) {
      Optional<Path> tool =
          Stream.of(System.getenv("PATH").split(":"))
              .map(folder -> Path.of(folder, name))
              .filter(Files::isExecutable)
              .findFirst();
      if (tool.isPresent()) {
        Path script =
            Files.writeString(tools.resolve(name), "#!/bin/sh\nexec '" + tool.get() + "' \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
      }
    }
    return tools;
  }

  private static byte[] archiveOfAFakeMaven() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.putNextEntry(new ZipEntry("apache-maven-0/bin/mvn"));
      zip.write("#!/bin/sh\necho Maven has started\n".getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }
}
