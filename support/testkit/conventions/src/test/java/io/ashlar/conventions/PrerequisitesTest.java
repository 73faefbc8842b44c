package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class PrerequisitesTest {
  @TempDir Path folder;

  @Test
  void secondLoopbackAddressIsNamedLocalhost() throws IOException {
    InetAddress address = Prerequisites.secondLoopbackAddress();

    assertThat(address).hasToString("localhost/127.0.0.2");
  }

  @Test
  void symbolicLinkLeadsToItsTarget() throws IOException {
    Path target = Files.writeString(folder.resolve("target"), "content");

    Path link = Prerequisites.createSymbolicLink(folder.resolve("link"), target);

    assertThat(link).isSymbolicLink().hasContent("content");
  }

  @Test
  void takenNameFailsTheTestInsteadOfSkippingIt() throws IOException {
    Path link = Prerequisites.createSymbolicLink(folder.resolve("link"), folder);

    assertThatThrownBy(() -> Prerequisites.createSymbolicLink(link, folder))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void fileSystemWithoutLinksSkipsTheTest() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(folder.resolve("files.zip"), Map.of("create", "true"))) {
      Path link = zip.getPath("link");

      assertThatThrownBy(() -> Prerequisites.createSymbolicLink(link, zip.getPath("target")))
          .isInstanceOf(TestAbortedException.class)
          .hasMessageContaining("needs symbolic links");
    }
  }
}
