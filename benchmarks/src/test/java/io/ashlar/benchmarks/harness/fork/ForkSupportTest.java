package io.ashlar.benchmarks.harness.fork;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class ForkSupportTest {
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
