package io.ashlar.benchmarks.harness.fork;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ForkSupportTest {
  @Test
  void anEarlierBuildDoesNotShareItsFilesWithTheCurrentOne() throws IOException {
    try (TemporaryFolder shared = TemporaryFolder.create()) {
      Path own = shared.path().resolve("before");

      assertThat(SharedFolder.forEarlierBuild(SharedFolder.flag(shared.path())))
          .isEqualTo(SharedFolder.flag(own));
      assertThat(own).isEmptyDirectory();
      assertThat(SharedFolder.forEarlierBuild("-Xmx1g")).isEqualTo("-Xmx1g");
    }
  }

  @Test
  void checkThatIsLeftToTheCountLoadsNoAdapter() {
    Conformance check = Adapters.create(CheckedInTheCount.class.getName(), Conformance.class);

    assertThatCode(() -> check.check("no.such.Adapter")).doesNotThrowAnyException();
  }

  @Test
  void folderThatCannotBeDeletedIsReported() {
    TemporaryFolder folder = TemporaryFolder.create();
    folder.close();

    assertThatExceptionOfType(UncheckedIOException.class)
        .isThrownBy(folder::close)
        .withMessageContaining(folder.path().toString());
  }
}
