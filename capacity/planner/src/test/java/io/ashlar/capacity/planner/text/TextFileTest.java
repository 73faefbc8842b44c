package io.ashlar.capacity.planner.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {

  @Test
  void readsWhatWasWritten(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("a"), "für 5 €\n\uD83D\uDE80");

    assertThat(TextFile.read(file)).isEqualTo("für 5 €\n\uD83D\uDE80");
    assertThatExceptionOfType(NoSuchFileException.class)
        .isThrownBy(() -> TextFile.read(folder.resolve("b")));
  }

  @Test
  void explainsFailuresInWords() {
    assertThat(TextFile.reason(new AccessDeniedException("a"))).isEqualTo("permission denied");
    assertThat(TextFile.reason(new NoSuchFileException("a"))).isEqualTo("there is no a");
    assertThat(TextFile.reason(new FileAlreadyExistsException("a"))).isEqualTo("it already exists");
    assertThat(TextFile.reason(new NotDirectoryException("a"))).isEqualTo("a is not a folder");
    assertThat(TextFile.reason(new FileSystemException("a", null, "Is a directory")))
        .isEqualTo("Is a directory");
    assertThat(TextFile.reason(new IOException("No space left on device")))
        .isEqualTo("No space left on device");
    assertThat(TextFile.reason(new IOException())).isEqualTo("java.io.IOException");
  }
}
